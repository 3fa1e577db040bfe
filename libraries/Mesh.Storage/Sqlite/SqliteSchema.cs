using Mesh.Storage.Migration;

namespace Mesh.Storage.Sqlite;

/// <summary>The tables in SQLite. What is stored must open in every later version: change them only by a further step.</summary>
internal static class SqliteSchema
{
    /// <summary>The version that this build writes, in <c>pragma user_version</c>.</summary>
    public static int Version => Steps.Length;

    /// <summary>Marks a file as one of Mesh's, in <c>pragma application_id</c>: <c>MESH</c>.</summary>
    public const int ApplicationId = 0x4D455348;

    /// <summary>
    /// Each leads from one version to the next. A step that earlier builds can't work with sets <c>oldest</c> to its version.
    /// </summary>
    public static string[] Steps { get; } =
    [
        """
        create table mesh_schema (oldest integer not null);     -- builds that know this version may use the tables
        insert into mesh_schema values (1);

        create table mesh_state (
          service   text not null,
          key       text not null,
          claim     integer not null,                           -- random; who has it may write
          version   integer not null default 0,                 -- one more with each commit
          shape     integer not null default 0,                 -- the version of the state's type
          state     text check (state is null or json_valid(state)),
          reminders text check (reminders is null or json_valid(reminders)),
          wake      integer,                                    -- in ms since 1970: the first reminder, or the next try of a message
          primary key (service, key)
        );
        create index mesh_state_wake on mesh_state (wake) where wake is not null;

        create table mesh_message (                             -- the mailboxes of keys: only what has not been done yet
          seq     integer primary key autoincrement,
          service text not null,                                -- to whom
          key     text not null,
          method  text not null,
          body    text not null check (json_valid(body)),
          tries   integer not null default 0,
          due     integer,                                      -- it failed: not before this
          parked  integer not null default 0                    -- given up: only people move it on
        );

        create table mesh_reply_0 (id blob not null, digest integer not null, answer blob not null); -- three tables of five minutes,
        create table mesh_reply_1 (id blob not null, digest integer not null, answer blob not null); -- emptied in turn
        create table mesh_reply_2 (id blob not null, digest integer not null, answer blob not null);
        create index mesh_reply_0_id on mesh_reply_0 (id);
        create index mesh_reply_1_id on mesh_reply_1 (id);
        create index mesh_reply_2_id on mesh_reply_2 (id);
        """,
        """
        -- A message that was set aside has parked = 1: until due, or without due until people move it on.
        create index mesh_state_due on mesh_state (service, wake, key) where wake is not null;
        """,
        """
        alter table mesh_message add column id blob;            -- random; null from builds that know version 2
        alter table mesh_schema add column period integer not null default 0; -- one more when it was seen for five minutes, whatever the clock shows

        create table mesh_reply_3 (id blob not null, digest integer not null, answer blob not null); -- replies of this period are in table
        create table mesh_reply_4 (id blob not null, digest integer not null, answer blob not null); -- 3 + period % 3. Builds that know version 2
        create table mesh_reply_5 (id blob not null, digest integer not null, answer blob not null); -- know the first three, by the clock
        create index mesh_reply_3_id on mesh_reply_3 (id);
        create index mesh_reply_4_id on mesh_reply_4 (id);
        create index mesh_reply_5_id on mesh_reply_5 (id);

        create table mesh_answer (                              -- first answers to what a message or reminder has called, for as long as that exists
          id      blob primary key,
          digest  integer not null,
          answer  blob not null,
          message integer,                                      -- its number; null for a reminder
          origin  blob                                          -- its id
        );
        create index mesh_answer_origin on mesh_answer (origin, message);
        create table mesh_origin (                              -- reminders that make calls
          id      blob primary key,
          service text not null,
          key     text not null,
          mark    text not null                                 -- the text that only this reminder of the key has
        );
        create index mesh_origin_key on mesh_origin (service, key);
        """,
        $"""
        update mesh_schema set oldest = 4;                      -- Mesh 1.x refuses to open the file

        {string.Join('\n', Enumerable.Range(3, 3).Select(slot => $"""
            insert into mesh_reply_{slot}                       -- the replies that version 2 nodes have stored
            select * from (select * from mesh_reply_0 union all select * from mesh_reply_1 union all select * from mesh_reply_2)
             where (select 3 + period % 3 from mesh_schema) = {slot};
            """))}
        drop table mesh_reply_0;
        drop table mesh_reply_1;
        drop table mesh_reply_2;

        create table if not exists mesh_inbox (                 -- as the releases since 1.5 have created it
          id blob primary key, expires integer not null, repeats integer not null default 0) without rowid;
        alter table mesh_inbox add column methods text;         -- null for the IDs of Mesh 1.x
        """,
        $"""
        alter table mesh_schema add column conversion text;     -- how far nodes have converted the rows of earlier versions. Null when done
        update mesh_schema set oldest = 5, conversion = {StoreConversion.FirstPosition};

        pragma legacy_alter_table = on;                         -- an operator's views keep naming mesh_message
        alter table mesh_message rename to mesh_message_4;
        pragma legacy_alter_table = off;
        {SqliteMessageSchema.CreateTable}
        update sqlite_sequence set name = 'mesh_message' where name = 'mesh_message_4'; -- no number is used twice
        insert into mesh_message (seq, id, service, key, state, method, args, failures, due, refused)
        select seq, id, service, key, '{StoreConversion.Unconverted}', method, body, tries, due, parked from mesh_message_4;
        drop table mesh_message_4;
        {SqliteMessageSchema.CreateIndexes}

        {SqliteMessageSchema.CreateJobEnd}
        """,
    ];
}
