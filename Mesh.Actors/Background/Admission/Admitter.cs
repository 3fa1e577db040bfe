using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Lists the rows of a key, lets an <see cref="AdmissionPlan"/> decide, and stores the result. Thread-safe.</summary>
/// <remarks>
/// An admission needs neither the key's activation nor a slot, and any node can run it. It is stored only if none of its rows has changed
/// since they were listed, so admissions need no lock.
/// </remarks>
internal sealed class Admitter(
    StoreConnection connection, ServiceHosts hosts, Func<TypedServiceSet> getTyped, SenderChecks checks, AdmissionReports reports,
    KeySettings settings, NodeContext node)
{
    /// <summary>After this many conflicts, the admission is left to the sweep.</summary>
    private const int MaxConflicts = 5;

    private readonly Dictionary<string, ServiceDefinition> _offered = hosts.Keyed.ToDictionary(host => host.Definition.Name, host => host.Definition);

    private StateStore Store => connection.Store;

    /// <summary>Returns whether this node can check the senders of a service's rows.</summary>
    public bool Offers(string service) => _offered.ContainsKey(service);

    /// <summary>Admits the new rows of a key. Returns the last plan that was stored; null if other writers have always been faster.</summary>
    /// <param name="key">The key.</param>
    /// <param name="releasesDue">Whether due delayed messages join the mailbox. Only the key asks for that, between two of its takes.</param>
    /// <param name="definition">The settings of a service that this node may not offer; null for those of this node.</param>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task<AdmissionPlan?> AdmitAsync(DurableKey key, bool releasesDue = false, ServiceDefinition? definition = null)
    {
        definition ??= _offered[key.Service];
        for (var conflicts = 0; conflicts < MaxConflicts;)
        {
            var now = node.RequestClock.GetUtcNow();
            var plan = new AdmissionPlan(await ListAsync(new(key, releasesDue ? now : null)).ConfigureAwait(false), now);
            var failures = new List<(WorkRow Row, DeliveryFailure Failure)>(0);
            foreach (var row in plan.NewRows)
            {
                if (await DecideAsync(plan, row, definition, now).ConfigureAwait(false) is { } failure)
                {
                    failures.Add((row, failure));
                }
            }

            if (releasesDue)
            {
                plan.ReleaseDue(settings.HoldsReminders ? now + MailRules.HoldRecheckInterval : null);
            }

            if (plan.GetChanges() is not { Count: > 0 } changes)
            {
                return plan;
            }

            using var deadline = new StoreDeadline(node.RequestClock, BackgroundTimeouts.Commit, CancellationToken.None);
            var record = AdmissionReports.CreateRecord(plan, definition, now);
            if (!await Store.BackgroundJobs.AdmitAsync(new(key, changes, record), deadline.OrStopped).ConfigureAwait(false))
            {
                conflicts++;
                continue;
            }

            reports.Report(key, plan, failures);
            if (!plan.IsPartial)
            {
                return plan;
            }
        }

        return null;
    }

    /// <summary>Reports a new row to the plan. Returns why its sender has not passed a check.</summary>
    private async ValueTask<DeliveryFailure?> DecideAsync(AdmissionPlan plan, WorkRow row, ServiceDefinition definition, DateTimeOffset now)
    {
        if (AdmissionRules.FindNextCheck(row) > now || (!Offers(row.Key.Service) && row.Call is not { Checks: null }))
        {
            plan.Defer(row);
            return null;
        }

        if (plan.IsOrphan(row) && definition.RecordsJobs && await WasCanceledAsync(row.Key).ConfigureAwait(false))
        {
            plan.Drop(row);
            return null;
        }

        var service = getTyped().Find(row.Key.Service)?.Class;
        if (await checks.CheckAsync(row, plan, definition, service).ConfigureAwait(false) is { } failure)
        {
            var error = WorkRow.WriteError(failure.ToStored(now, settings.StoresExceptions));
            (failure.IsForbidden ? plan.Refuse : (Action<WorkRow, byte[]>)plan.Defer)(row, error);
            return failure;
        }

        if (!(row.Due > now) && await RepeatsAttemptAsync(plan, row, service).ConfigureAwait(false))
        {
            plan.Drop(row);
            node.ThrottledLog.Of($"{row.Key.Service} duplicate").DuplicateJobDropped(row.Key.Service, row.Key.Key);
        }
        else
        {
            plan.Accept(row);
        }

        return null;
    }

    /// <summary>Applies <see cref="MessageOptionsAttribute.UniqueOnlyWhileWaiting"/>. What the attempt enqueues itself is never dropped.</summary>
    private async ValueTask<bool> RepeatsAttemptAsync(AdmissionPlan plan, WorkRow row, ServiceClass? service)
    {
        if (row.Kind != WorkKind.Job || row.Links is { Parent: not null } or { HasReplaced: true }
            || service?.FindOptions(row.Method) is not { UniqueOnlyWhileWaiting: false } || plan.UncontestedJob is not { } running)
        {
            return false;
        }

        using var deadline = new StoreDeadline(node.RequestClock, BackgroundTimeouts.Load, CancellationToken.None);
        return await Store.ReadWholeAsync(running, deadline.OrStopped).ConfigureAwait(false) is { } attempt
            && await Store.ReadWholeAsync(row, deadline.OrStopped).ConfigureAwait(false) is { } job
            && AdmissionRules.AreEqualCalls(attempt, job);
    }

    private async Task<bool> WasCanceledAsync(DurableKey job)
    {
        using var deadline = new StoreDeadline(node.RequestClock, BackgroundTimeouts.Load, CancellationToken.None);
        var record = await Store.BackgroundJobs.RunAsync(tables => tables.FindRecordAsync(job), deadline.OrStopped).ConfigureAwait(false);
        return record?.State == EnumNames.Of(MeshJobState.Canceled);
    }

    private async Task<IReadOnlyList<WorkRow>> ListAsync(RowListing listing)
    {
        using var deadline = new StoreDeadline(node.RequestClock, BackgroundTimeouts.Load, CancellationToken.None);
        return await Store.ListRowsAsync(listing, deadline.OrStopped).ConfigureAwait(false);
    }
}
