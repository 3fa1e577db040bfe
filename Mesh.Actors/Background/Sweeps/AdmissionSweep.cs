using System.Collections.Concurrent;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>
/// Frees the rows whose leases have ended, and admits the new rows that no notification has covered. It is a step of the
/// <see cref="MailSweep"/>, which also runs during a pause. Thread-safe.
/// </summary>
internal sealed class AdmissionSweep(StoreConnection connection, NodeWorkers workers, MailNotices notices, JobNotices jobs, NodeContext node)
{
    private readonly ConcurrentDictionary<string, string> _cursors = new(); // the key at which the next page of each service begins

    /// <summary>Handles one page of each kind. Returns the keys whose owners must run a row that was freed.</summary>
    /// <exception cref="StoreUnavailableException">The token was canceled before the store had answered.</exception>
    public async Task<IReadOnlyList<DurableKey>> RunAsync(string service, CancellationToken cancellationToken)
    {
        var rescued = await workers.RescueAsync(service, cancellationToken).ConfigureAwait(false);
        var from = _cursors.GetValueOrDefault(service, "");
        var keys = await FindNewAsync(service, from, cancellationToken).ConfigureAwait(false);
        _cursors[service] = keys.Count == IJobTables.PageSize ? keys[^1] : "";
        foreach (var key in keys)
        {
            notices.RequestAdmission(new(service, key));
        }

        if (rescued.Count == 0)
        {
            return [];
        }

        workers.StartRound(isForTest: node.Tracker is not null);
        return workers.RunJobsOf(service) ? [] : [.. rescued.Select(key => new DurableKey(service, key))];
    }

    /// <summary>Handles all pages, and waits for the admissions, so that a test can search for ready work next.</summary>
    /// <exception cref="StoreUnavailableException">The token was canceled before the store had answered.</exception>
    public async Task RunToEndAsync(string service, CancellationToken cancellationToken)
    {
        await workers.RescueAsync(service, cancellationToken).ConfigureAwait(false);
        for (var from = ""; await FindNewAsync(service, from, cancellationToken).ConfigureAwait(false) is [.., var last] keys;)
        {
            await Task.WhenAll(keys.Select(key => jobs.AdmitAsync(new(service, key)))).WaitAsync(cancellationToken).ConfigureAwait(false);
            from = TextRange.GetSuccessor(last);
        }
    }

    private Task<IReadOnlyList<string>> FindNewAsync(string service, string from, CancellationToken cancellationToken) =>
        connection.Store.BackgroundJobs.RunAsync(tables => tables.FindNewAsync(service, from), cancellationToken);
}
