
namespace Mesh.Storage.Sqlite;

/// <summary>The tables <c>mesh_message</c> and <c>mesh_job_end</c> of schema version 5. Times are in milliseconds since 1970.</summary>
internal static class SqliteMessageSchema
{
    /// <summary>The columns of <c>mesh_message</c>, for <c>create table</c>.</summary>
    public const string Columns = $"""
          seq           integer primary key autoincrement,
          id            blob,                             -- random, because seq can repeat after a restore
          service       text not null,                    -- the receiver
          key           text not null,
          kind          text not null default 'message',  -- message, job or cancellation
          state         text not null default 'queued',   -- new, scheduled, queued, running, retrying or failed
          method        text not null,
          args          text not null check (json_valid(args)),
          name          text,                             -- of a delayed message, or of jobs that must not overlap
          scheduled_for integer,                          -- the time for which the sender has delayed the row
          due           integer,                          -- the row is not taken before this time
          lease_until   integer,                          -- a node holds the row until this time
          failures      integer not null default 0,       -- the attempts that have failed
          crashes       integer not null default 0,       -- the attempts that have ended without an outcome
          refused       integer not null default 0,       -- the row has failed, and blocks no mailbox and no job ID
          routed        integer not null default 0,       -- a stopping node has stored the message for a route
          error         text check (error is null or json_valid(error)),       -- the last failure
          envelope      text check (envelope is null or json_valid(envelope)), -- what Mesh stores beside the call
          lane          text generated always as (        -- selects the indexes that have the row
            {RowSql.Lane}) stored
        """;

    public const string CreateTable = $"create table mesh_message (\n{Columns}\n);";

    /// <summary>Creates <c>mesh_job_end</c> and its index, unless Mesh 1.x has created them.</summary>
    public const string CreateJobEnd = """
        create table if not exists mesh_job_end (
          service text not null, key text not null, method text not null, state text not null, attempts integer not null,
          enqueued integer, started integer, ended integer not null, expires integer not null, primary key (service, key));
        create index if not exists mesh_job_end_expires on mesh_job_end (expires);
        """;

    /// <summary>Creates the missing indexes of <c>mesh_message</c>, one on each line. Mesh 1.x has used some of these names.</summary>
    public static string CreateIndexes { get; } = string.Join(
        '\n', RowSql.GetIndexes(newOrder: "seq").Select(index => $"create index if not exists {index.Name} on mesh_message {index.Definition};"));
}
