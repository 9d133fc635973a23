var comityListTime = "2026-12-28T04:24:53Z";
