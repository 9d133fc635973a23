var comityListTime = "2027-01-01T05:19:22Z";
