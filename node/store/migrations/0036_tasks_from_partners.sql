-- What a partner did before this time gives no task: earlier versions had none for it, and people have moved on.
INSERT INTO store_note (name, value) VALUES ('partner_tasks_since', CAST(SECONDS_NOW AS TEXT));
