var comityListTime = "2027-01-02T20:16:27Z";
