using Mesh.Storage.Postgres;

namespace Mesh.Faults.Databases;

/// <summary>Holds up the answer of one take that shares the round trip of a claim or a commit.</summary>
/// <remarks>
/// A trigger notes each claim and commit in a setting of its session, which survives only if that transaction commits. A second trigger
/// recognizes the take that follows, and sends a notice. The relay holds up the connection's answers from that notice on.
/// </remarks>
internal sealed class TakeTrap(ScenarioDatabase database, DatabaseRelay relay)
{
    /// <summary>The key whose commits count as <see cref="TakeCarrier.SenderCommit"/>.</summary>
    internal const string SenderKey = "sender";

    private const string Notice = "The take has reached the trap";

    /// <summary>A sequence counts the hits, because a rollback does not undo <c>nextval</c>.</summary>
    private const string Schema = $"""
        create table trap (carrier text, rolls_back boolean);
        create sequence trap_hits;
        create function note_carrier() returns trigger language plpgsql as $body$ begin
          perform set_config('trap.carrier', case
            when new.claim is distinct from old.claim then '{nameof(TakeCarrier.Claim)}'
            when new.key = '{SenderKey}' then '{nameof(TakeCarrier.SenderCommit)}'
            else '{nameof(TakeCarrier.BatchCommit)}' end, false);
          return null;
        end $body$;
        create function catch_take() returns trigger language plpgsql as $body$ begin
          if current_query() = $take${PostgresMailboxes.TakeIfClaimed}$take$
              and current_setting('trap.carrier', true) = (select carrier from trap) then
            if nextval('trap_hits') = 1 then
              raise notice '{Notice}';
              perform pg_terminate_backend(pg_backend_pid()), pg_sleep(1) from trap where rolls_back;
            end if;
          end if;
          return null;
        end $body$;
        create trigger note_carrier after insert or update on mesh_state for each row execute function note_carrier();
        create trigger catch_take after update on mesh_message for each row execute function catch_take()
        """;

    /// <summary>Whether the node is waiting for the answer of the take.</summary>
    internal bool HasCaught => relay.IsHoldingAnswer;

    /// <summary>Creates the triggers. Mesh's tables must exist.</summary>
    internal Task InstallAsync() => database.FillAsync(Schema);

    /// <summary>Catches the next take that marks a message behind a carrier.</summary>
    /// <param name="carrier">The statement before the take.</param>
    /// <param name="rollsBack">Whether the server's process ends before the take commits.</param>
    internal Task SetAsync(TakeCarrier carrier, bool rollsBack)
    {
        relay.HoldAnswersWith(Notice);
        return database.FillAsync(
            $"delete from trap; insert into trap values ('{carrier}', {rollsBack}); alter sequence trap_hits restart");
    }

    /// <summary>Cuts the node's connections, so that the answer never arrives.</summary>
    internal void DropAnswer()
    {
        relay.CutAll();
        relay.Release();
    }
}

/// <summary>The statement whose round trip a take shares.</summary>
internal enum TakeCarrier
{
    /// <summary>The claim of the receiver.</summary>
    Claim,

    /// <summary>The commit of the receiver's previous batch.</summary>
    BatchCommit,

    /// <summary>The commit that sends the messages.</summary>
    SenderCommit,
}
