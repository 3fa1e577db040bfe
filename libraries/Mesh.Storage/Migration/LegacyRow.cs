namespace Mesh.Storage.Migration;

/// <summary>A row of <c>mesh_message</c> in the schema versions 1 to 4, or a message in an export of those versions.</summary>
/// <param name="Key">The receiver.</param>
/// <param name="Method">The method with its prefixes. See <see cref="LegacyCall"/>.</param>
/// <param name="Body">The arguments with Mesh's own members.</param>
internal sealed record LegacyRow(DurableKey Key, string Method, byte[] Body)
{
    private const int TriesPerCrash = 100;
    private const int TriesIfRefused = 100;

    public long Seq { get; init; }

    public Guid? Id { get; init; }

    /// <summary>The failures, minus 100 for each attempt without an outcome. The value 100 marks a refused row.</summary>
    public int Tries { get; init; }

    /// <summary>The end of a delay, of a lease, or of the pause before a retry; null for none.</summary>
    public DateTimeOffset? Due { get; init; }

    /// <summary>Without <see cref="Due"/>, whether the row has failed.</summary>
    public bool IsParked { get; init; }

    private int UnknownEnds => Tries < 0 ? (TriesPerCrash - 1 - Tries) / TriesPerCrash : 0;

    /// <summary>Converts the row on its own. <see cref="LegacyKeyRules"/> then applies what the other rows of its key mean for it.</summary>
    public StoredMessage Convert(DateTimeOffset now)
    {
        var isRefused = Tries == TriesIfRefused;
        var attempts = new StoredMessage(Seq, Method, Body)
        {
            Id = Id,
            Failures = isRefused ? 1 : Tries + (UnknownEnds * TriesPerCrash),
            Crashes = UnknownEnds,
            IsRefused = isRefused,
        };
        if (LegacyCall.Parse(Method, Body) is not { } call)
        {
            var error = """{"summary":"The upgrade to Mesh 2 could not decode this message. Its method and its arguments are unchanged."}"""u8;
            return attempts with { State = WorkState.Failed, Error = error.ToArray() };
        }

        var row = call.Fill(attempts, Key);
        var isFailed = isRefused || (IsParked && Due is null);

        // A row that sets or cancels a delay has not run its method, so its attempts do not count.
        var unapplied = row with { Failures = 0, Crashes = 0, Error = null, State = WorkState.New };
        if (row.Kind == WorkKind.Cancellation && !isRefused)
        {
            return unapplied; // even a parked cancellation has held back the rows that it covers
        }

        if (call.Deferral is { Due: { } delayEnd } && row.Kind == WorkKind.Message && !isRefused && (row.Label is not null || !isFailed))
        {
            var sentAt = now - MessageIds.GetAge(Id, now) ?? KeyWake.Earliest;
            var due = RowUpdate.ToMilliseconds(sentAt > delayEnd ? sentAt : delayEnd);
            return unapplied with { State = row.Label is null ? WorkState.Scheduled : WorkState.New, Due = due };
        }

        return isFailed ? row with { State = WorkState.Failed } : ChooseWait(row, call, now);
    }

    private StoredMessage ChooseWait(StoredMessage row, LegacyCall call, DateTimeOffset now)
    {
        var isLeased = row.Kind == WorkKind.Job && UnknownEnds > 0;
        var due = isLeased ? null : Due;
        if (due is not null && (row.Failures > 0 || row.Error is not null))
        {
            return row with { State = WorkState.Retrying, Due = due };
        }

        if (call.Deferral is { IsImmediate: false, Due: { } delayEnd } && RowUpdate.ToMilliseconds(delayEnd) > now)
        {
            // A job that no node has postponed yet may still be a duplicate of an earlier job.
            var state = Due is null && !LegacyCall.IsGeneratedKey(Key.Key) ? WorkState.New : WorkState.Scheduled;
            return row with { State = state, Due = RowUpdate.ToMilliseconds(delayEnd) };
        }

        return row with { State = WorkState.Queued, Due = due <= now ? due : null };
    }
}
