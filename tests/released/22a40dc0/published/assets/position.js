var comityListTime = "2026-12-30T00:19:42Z";
