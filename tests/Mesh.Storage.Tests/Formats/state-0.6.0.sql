-- What the shopping cart of samples, built with release 0.6.0, left in PostgreSQL 15 after six requests: pg_dump --inserts.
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
INSERT INTO mesh_reply_1 VALUES ('34fd81e6-036d-57e0-b245-94f597ec3cfb', 1, 2365080931572548476, '\x007b226c696e6573223a7b22746561223a7b22636f756e74223a322c2263656e7473223a3435307d7d2c2263656e7473223a3930307d');
INSERT INTO mesh_reply_1 VALUES ('ac6b3dfa-57c0-6305-d1fe-7d016924d7e1', 1, 3741880464700110358, '\x007b226c696e6573223a7b22637570223a7b22636f756e74223a312c2263656e7473223a3730307d7d2c2263656e7473223a3730307d');
INSERT INTO mesh_reply_1 VALUES ('a542bb96-8e27-2325-d59e-d7cc208d9497', 1, 3741880464700110358, '\x007b226c696e6573223a7b22637570223a7b22636f756e74223a312c2263656e7473223a3730307d7d2c2263656e7473223a3730307d');
INSERT INTO mesh_reply_1 VALUES ('dddb2531-9bb8-34bf-4738-0341e861c4a3', 1, -7280218929478072000, '\x007b226c696e6573223a7b22637570223a7b22636f756e74223a342c2263656e7473223a3730307d7d2c2263656e7473223a323830307d');
INSERT INTO mesh_reply_1 VALUES ('1a1d81b0-0d61-09d2-2ec4-8dde630c1f3c', 1, 3741880464700110358, '\x007b226c696e6573223a7b22637570223a7b22636f756e74223a312c2263656e7473223a3730307d7d2c2263656e7473223a3730307d');
INSERT INTO mesh_reply_1 VALUES ('ba8e4943-70af-68ea-7ec0-7715fb2fd3f1', 1, -8023370089389302325, '\x002230303a30303a303022');
INSERT INTO mesh_reply_1 VALUES ('6080d648-3f89-5b1c-9aaf-1cb9c55ccb9e', 1, -7316003686654881942, '\x007b226c696e6573223a7b22637570223a7b22636f756e74223a312c2263656e7473223a3730307d7d2c2263656e7473223a3730307d');
INSERT INTO mesh_schema VALUES (1, 1);
INSERT INTO mesh_state VALUES ('cart', 'anna', -5010468478754387140, 1, 0, '{"lines":{"tea":{"count":2,"cents":450}},"cents":900}', NULL, NULL);
INSERT INTO mesh_state VALUES ('cart', 'Ännä 𝄞', 8959900445541596123, 1, 0, '{"lines":{"cup":{"count":1,"cents":700}},"cents":700}', NULL, NULL);
INSERT INTO mesh_state VALUES ('cart', 'ben', -73919673765756735, 2, 0, '{"lines":{"cup":{"count":4,"cents":700}},"cents":2800}', NULL, NULL);
INSERT INTO mesh_state VALUES ('rate-limiter', 'carl', 8150697988775900108, 1, 0, '{"end":"2026-12-21T07:51:08.3509902+00:00","taken":1}', NULL, NULL);
SELECT pg_catalog.setval('mesh_message_seq_seq', 1, false);
ALTER TABLE ONLY mesh_message
    ADD CONSTRAINT mesh_message_pkey PRIMARY KEY (seq);
ALTER TABLE ONLY mesh_state
    ADD CONSTRAINT mesh_state_pkey PRIMARY KEY (service, key);
CREATE INDEX mesh_message_key ON mesh_message USING btree (service, key, seq) WHERE (NOT parked);
CREATE INDEX mesh_reply_id_idx ON ONLY mesh_reply USING btree (id);
CREATE INDEX mesh_reply_0_id_idx ON mesh_reply_0 USING btree (id);
CREATE INDEX mesh_reply_1_id_idx ON mesh_reply_1 USING btree (id);
CREATE INDEX mesh_reply_2_id_idx ON mesh_reply_2 USING btree (id);
CREATE INDEX mesh_state_wake ON mesh_state USING btree (wake) WHERE (wake IS NOT NULL);
ALTER INDEX mesh_reply_id_idx ATTACH PARTITION mesh_reply_0_id_idx;
ALTER INDEX mesh_reply_id_idx ATTACH PARTITION mesh_reply_1_id_idx;
ALTER INDEX mesh_reply_id_idx ATTACH PARTITION mesh_reply_2_id_idx;
