var comityListTime = "2027-01-04T17:01:23Z";
