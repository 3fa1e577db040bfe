-- What release 0.9.0 stored of three accounts in PostgreSQL 15: pg_dump --inserts.
CREATE TABLE mesh_message (
    seq bigint NOT NULL,
    service text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    method text NOT NULL,
    body json NOT NULL,
    tries smallint DEFAULT 0 NOT NULL,
    due timestamp with time zone,
    parked boolean DEFAULT false NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0', autovacuum_vacuum_threshold='20000');
ALTER TABLE mesh_message ALTER COLUMN seq ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME mesh_message_seq_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE mesh_reply (
    id uuid NOT NULL,
    slot smallint NOT NULL,
    digest bigint NOT NULL,
    answer bytea NOT NULL
)
PARTITION BY LIST (slot);
CREATE TABLE mesh_reply_0 (
    id uuid NOT NULL,
    slot smallint NOT NULL,
    digest bigint NOT NULL,
    answer bytea NOT NULL
);
CREATE TABLE mesh_reply_1 (
    id uuid NOT NULL,
    slot smallint NOT NULL,
    digest bigint NOT NULL,
    answer bytea NOT NULL
);
CREATE TABLE mesh_reply_2 (
    id uuid NOT NULL,
    slot smallint NOT NULL,
    digest bigint NOT NULL,
    answer bytea NOT NULL
);
CREATE TABLE mesh_schema (
    version integer NOT NULL,
    oldest integer NOT NULL
);
CREATE TABLE mesh_state (
    service text NOT NULL COLLATE pg_catalog."C",
    key text NOT NULL COLLATE pg_catalog."C",
    claim bigint NOT NULL,
    version bigint DEFAULT 0 NOT NULL,
    shape integer DEFAULT 0 NOT NULL,
    state json,
    reminders json,
    wake timestamp with time zone
)
WITH (fillfactor='80', autovacuum_vacuum_scale_factor='0.02');
ALTER TABLE ONLY mesh_reply ATTACH PARTITION mesh_reply_0 FOR VALUES IN ('0');
ALTER TABLE ONLY mesh_reply ATTACH PARTITION mesh_reply_1 FOR VALUES IN ('1');
ALTER TABLE ONLY mesh_reply ATTACH PARTITION mesh_reply_2 FOR VALUES IN ('2');
INSERT INTO mesh_message OVERRIDING SYSTEM VALUE VALUES (3, 'account', 'ben', 'deposit', '{"cents":30}', 0, NULL, false);
INSERT INTO mesh_message OVERRIDING SYSTEM VALUE VALUES (4, 'account', 'Ännä 𝄞', 'deposit', '{"cents":40}', 0, NULL, false);
INSERT INTO mesh_message OVERRIDING SYSTEM VALUE VALUES (1, 'account', 'ben', 'deposit', '{"cents":10}', 10, NULL, true);
INSERT INTO mesh_message OVERRIDING SYSTEM VALUE VALUES (2, 'account', 'ben', 'deposit', '{"cents":20}', 3, '2026-12-24 18:00:00+00', true);
INSERT INTO mesh_reply_1 VALUES ('00112233-4455-6677-8899-aabbccddeeff', 1, -7, '\x007b7d');
INSERT INTO mesh_schema VALUES (2, 1);
INSERT INTO mesh_state VALUES ('account', 'anna', -5858270779171129111, 1, 1, '{"cents":90,"name":"Ännä"}', '{"rent":{"due":"2026-12-24T18:00:00+00:00","method":"pay","arguments":{"cents":5},"setIn":3,"tries":2,"next":"2026-12-24T18:00:03+00:00"}}', '2026-12-24 18:00:03+00');
SELECT pg_catalog.setval('mesh_message_seq_seq', 4, true);
ALTER TABLE ONLY mesh_message
    ADD CONSTRAINT mesh_message_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY mesh_state
    ADD CONSTRAINT mesh_state_pkey PRIMARY KEY (service, key);
CREATE INDEX mesh_message_due ON mesh_message USING btree (service, due, key) WHERE (due IS NOT NULL);
CREATE INDEX mesh_message_key ON mesh_message USING btree (service, key, seq) WHERE (NOT parked);
CREATE INDEX mesh_message_parked ON mesh_message USING btree (service, key, due) WHERE parked;
CREATE INDEX mesh_reply_id_idx ON ONLY mesh_reply USING btree (id);
CREATE INDEX mesh_reply_0_id_idx ON mesh_reply_0 USING btree (id);
CREATE INDEX mesh_reply_1_id_idx ON mesh_reply_1 USING btree (id);
CREATE INDEX mesh_reply_2_id_idx ON mesh_reply_2 USING btree (id);
CREATE INDEX mesh_state_due ON mesh_state USING btree (service, wake, key) WHERE (wake IS NOT NULL);
CREATE INDEX mesh_state_wake ON mesh_state USING btree (wake) WHERE (wake IS NOT NULL);
ALTER INDEX mesh_reply_id_idx ATTACH PARTITION mesh_reply_0_id_idx;
ALTER INDEX mesh_reply_id_idx ATTACH PARTITION mesh_reply_1_id_idx;
ALTER INDEX mesh_reply_id_idx ATTACH PARTITION mesh_reply_2_id_idx;
