namespace Mesh.Storage.Migration;

/// <summary>Applies what the rows of one key meant for each other in Mesh 1.9, after each row was converted on its own. Pure.</summary>
/// <remarks>Afterward, at most one job of the key is neither new nor refused.</remarks>
internal sealed class LegacyKeyRules(DurableKey key, List<StoredMessage> rows, DateTimeOffset now)
{
    private readonly Dictionary<long, StoredMessage> _result = rows.ToDictionary(row => row.Seq);

    /// <summary>The jobs since the last cancellation.</summary>
    private readonly List<StoredMessage> _jobs = [];

    private bool _isBehindCancellation;
    private bool _hasAdmittedJob;

    /// <summary>Returns the rows that remain, by their numbers. An unchanged row is the same object.</summary>
    /// <param name="key">The key.</param>
    /// <param name="rows">At least the key's jobs, cancellations and named messages. Their arguments are not read.</param>
    /// <param name="now">The current time.</param>
    public static IReadOnlyDictionary<long, StoredMessage> Apply(DurableKey key, IEnumerable<StoredMessage> rows, DateTimeOffset now) =>
        new LegacyKeyRules(key, [.. rows.OrderBy(row => !EnvelopeMembers.Of(row).Has("sentAs")).ThenBy(row => row.Seq)], now).Apply();

    private static long GetPlace(StoredMessage row) => EnvelopeMembers.Of(row).Find<long?>("sentAs") ?? row.Seq;

    /// <summary>Returns whether the cancellation that a deletion has sent for the key's job leaves that job alone.</summary>
    private static bool Spares(EnvelopeMembers cancellation, StoredMessage job)
    {
        var followsDeletion = EnvelopeMembers.Of(job).Has("own")
            ? cancellation.Find<Guid?[]>("keeps")?.Contains(job.Id) == true
            : GetPlace(job) > cancellation.Find<long?>("deletedIn");
        return followsDeletion || (cancellation.Find<DateTimeOffset?>(EnvelopeMembers.DueAfter) is { } deletedAt && !(job.ScheduledFor > deletedAt));
    }

    private Dictionary<long, StoredMessage> Apply()
    {
        List<StoredMessage> log = [.. rows.Where(row => row.Kind != WorkKind.Message && !row.IsRefused)];
        for (var index = 0; index < log.Count; index++)
        {
            var row = log[index];
            if (row.Kind == WorkKind.Job)
            {
                _jobs.Add(row);
            }
            else if (row.Method == CancellationMethods.Message)
            {
                FindDelayedStart(row);
            }
            else if (row.Method == CancellationMethods.Key)
            {
                Cancel(forJob: null, deletion: row);
            }
            else
            {
                // A deletion has sent one cancellation for the job, and then one for the delayed messages.
                var next = log.ElementAtOrDefault(index + 1);
                var isPair = next is { Kind: WorkKind.Cancellation, Method: CancellationMethods.Key };
                Cancel(row, isPair ? log[++index] : null);
            }
        }

        ResolveJobs();
        return _result;
    }

    /// <summary>Replaces the cancellations with one row. A deletion now covers the job too, so it must name a job that was spared.</summary>
    private void Cancel(StoredMessage? forJob, StoredMessage? deletion)
    {
        var row = deletion ?? forJob!;
        var limits = forJob is null ? null : EnvelopeMembers.Of(forJob);
        var envelope = EnvelopeMembers.Of(row).Set("parent", limits?.Find("parent")).Set(EnvelopeMembers.DueAfter, null);
        var spared = FindOriginal() is { } job && (limits is null || Spares(limits, job)) ? job : null;
        if (spared is null)
        {
            ResolveJobs();
            _isBehindCancellation = true;
        }
        else if (spared.Id is { } id && envelope.Find<Guid[]>("keeps") is var keeps && keeps?.Contains(id) != true)
        {
            envelope.Set<Guid[]>("keeps", [.. keeps ?? [], id]);
        }

        if (forJob is not null)
        {
            _result.Remove(forJob.Seq);
        }

        if (deletion is not null)
        {
            _result[row.Seq] = row with { Envelope = envelope.ToJson() };
        }
        else if (spared is null)
        {
            _result[row.Seq] = row with { Envelope = envelope.Set("deletedIn", null).Set("keeps", null).ToJson() };
        }
    }

    /// <summary>A workflow has named the number of the start that it cancels, so that a later start with the same name stays.</summary>
    private void FindDelayedStart(StoredMessage cancellation)
    {
        var envelope = EnvelopeMembers.Of(cancellation);
        if (envelope.Find<long?>("deletedIn") is not { } number)
        {
            return;
        }

        var start = rows.TakeWhile(row => row.Seq != cancellation.Seq)
            .LastOrDefault(row => row.Kind == WorkKind.Message && row.Label == cancellation.Label && GetPlace(row) <= number);
        _result.Remove(cancellation.Seq);
        if (start?.Id is { } id)
        {
            _result[cancellation.Seq] = cancellation with { Label = null, Envelope = envelope.Set("deletedIn", null).Set("cancels", id).ToJson() };
        }
    }

    /// <summary>A duplicate whose transaction has committed late has the lower number, so a job that waits or has failed comes first.</summary>
    private StoredMessage? FindOriginal() =>
        _jobs.Find(job => job.Failures > 0 || (job.Due > now && job.State != WorkState.New)) ?? _jobs.FirstOrDefault();

    private void ResolveJobs()
    {
        var original = FindOriginal();
        var isGenerated = LegacyCall.IsGeneratedKey(key.Key);
        foreach (var job in _jobs)
        {
            // Only a chosen ID has duplicates. The further calls to the key of another job all run, in the order of its mailbox.
            if (isGenerated || LegacyCall.IsRun(key, job))
            {
                _result[job.Seq] = _hasAdmittedJob ? job with { Kind = WorkKind.Message, Label = null } : job;
                _hasAdmittedJob = true;
            }
            else if (!ReferenceEquals(job, original))
            {
                _result.Remove(job.Seq);
            }
            else if (_isBehindCancellation || job.State == WorkState.New)
            {
                _result[job.Seq] = job with { State = _isBehindCancellation ? WorkState.New : WorkState.Scheduled };
            }
        }

        _jobs.Clear();
    }
}
