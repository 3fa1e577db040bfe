using System.Runtime.CompilerServices;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.TypedServices;
using Mesh.Workflows;

namespace Mesh.Administration;

/// <summary>Counts and lists the messages, reminders and instances of the whole cluster. Thread-safe.</summary>
/// <remarks>The instances are resolved on use, because a step filter can depend on <see cref="IMeshBackground"/>.</remarks>
internal sealed class BackgroundReader(
    WorkStore store, IMeshState state, MessageWork messages, ReminderWork reminders, RunningWorkReader running, Func<IInstanceWork?> findInstances,
    Func<string, ServiceContract?> findContract, NodeStart start)
{
    public const int MaxPageSize = 1_000;

    /// <summary>One page of a list, and one grouping by error, read at most this many items.</summary>
    public const int MaxRead = 10_000;

    public const int ScanPageSize = 500;

    /// <summary>The number of summaries that are counted at the same time. Each uses one connection to the store.</summary>
    private const int Concurrency = 2;

    /// <summary>Returns the services, workflows and limits, including services that have messages and that no node offers.</summary>
    public async Task<List<(string Name, BackgroundSummaryKind Kind)>> ListNamesAsync()
    {
        var instances = findInstances();
        var workflows = instances?.Workflows ?? [];
        var services = state.View.Members.SelectMany(member => member.StoredServices)
            .Where(name => name is not (LimitStatus.Service or ScheduledRuns.Service))
            .Union(await store.RunAsync(tables => tables.ListServicesAsync()).ConfigureAwait(false))
            .Except(workflows)
            .Order(StringComparer.Ordinal);
        return
        [
            .. services.Select(name => (name, BackgroundSummaryKind.Service)),
            .. workflows.Select(name => (name, BackgroundSummaryKind.Workflow)),
            .. (instances?.Limits ?? []).Select(name => (name, BackgroundSummaryKind.Limit)),
        ];
    }

    /// <summary>Counts all services, workflows and limits, or only those with one name.</summary>
    public async Task<BackgroundOverview> GetOverviewAsync(CancellationToken cancellationToken, string? only = null)
    {
        await start.WaitAsync(cancellationToken).ConfigureAwait(false);
        var names = (await ListNamesAsync().ConfigureAwait(false)).FindAll(name => only is null || name.Name == only);
        var warnings = new List<string>();
        var answers = await running.CountAsync(warnings, cancellationToken).ConfigureAwait(false);
        var runningIds = answers.SelectMany(answer => answer.Value!.Items, (answer, work) => RunningWorkReader.CreateItem(work, answer.Node))
            .ToLookup(item => item.Service, item => item.Id);
        var counts = names.ConvertAll(_ => new WorkCounts(store.Now));
        await Parallel.ForAsync(
            0,
            names.Count,
            new ParallelOptions { MaxDegreeOfParallelism = Concurrency, CancellationToken = cancellationToken },
            (index, token) => CountAsync(names[index].Name, names[index].Kind, [.. runningIds[names[index].Name]], counts[index], token))
            .ConfigureAwait(false);

        warnings.AddRange(counts.Select(own => own.Warning).OfType<string>());
        var runs = answers.SelectMany(answer => answer.Value!.Counts).ToList();
        foreach (var ((name, kind), own) in names.Zip(counts))
        {
            own.AddRunning(runs.FindAll(run => (kind == BackgroundSummaryKind.Limit ? run.Limit : run.Service) == name));
        }

        var foreign = answers.SelectMany(answer => answer.Value!.Workflows, (answer, workflow) => (answer.Node, Name: workflow))
            .ExceptBy(findInstances()?.Workflows ?? [], workflow => workflow.Name);
        warnings.AddRange(foreign.Select(workflow =>
            $"The instances of {workflow.Name} are missing, because {state.NodeName} does not have that workflow. Use {workflow.Node}."));
        var summaries = names.Zip(
            counts, (name, own) => own.ToSummary(name.Name, name.Kind) with { Pauses = FindPauses(name.Name, name.Kind) });
        var pausedSchedules = ScheduleRoles.ListNames(state.View.Members)
            .Where(name => store.Pauses.Find(PauseTarget.Schedule(name), store.Now) is not null);
        return new() { Summaries = [.. summaries], Warnings = warnings, PausedSchedules = [.. pausedSchedules] };
    }

    public async Task<BackgroundPage> ListAsync(
        BackgroundFilter filter, int limit, string? continuationToken, CancellationToken cancellationToken)
    {
        var (items, warnings, read) = (new List<BackgroundItem>(), new List<string>(), 0);
        var last = continuationToken is null ? null : WorkPosition.Parse(continuationToken);
        var pageSize = filter.IsNarrow ? ScanPageSize : limit + 1;
        await foreach (var (item, position) in ScanAsync(filter, last, pageSize, warnings, cancellationToken).ConfigureAwait(false))
        {
            if (read++ == MaxRead || (item is not null && items.Count == limit))
            {
                return new() { Items = items, ContinuationToken = last!.ToToken(), Warnings = warnings };
            }

            last = position;
            if (item is not null)
            {
                items.Add(item);
            }
        }

        return new() { Items = items, Warnings = warnings };
    }

    public async Task<BackgroundErrors> GroupErrorsAsync(BackgroundFilter filter, int maxRead, CancellationToken cancellationToken)
    {
        var (groups, read) = (new Dictionary<string, (long Count, BackgroundItem Example)>(), 0);
        await foreach (var (item, _) in ScanAsync(filter, after: null, ScanPageSize, warnings: [], cancellationToken).ConfigureAwait(false))
        {
            if (++read > maxRead)
            {
                break;
            }

            if (item is not null)
            {
                var name = BackgroundFilter.GetGroup(item);
                groups[name] = (groups.GetValueOrDefault(name).Count + 1, item);
            }
        }

        var sorted = groups.OrderByDescending(group => group.Value.Count).ThenBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => new BackgroundErrorGroup { Name = group.Key, Count = group.Value.Count, Example = group.Value.Example });
        return new() { Groups = [.. sorted], IsCapped = read > maxRead };
    }

    /// <summary>Reads all rows that can match a filter. The entry of a row that does not match has no item.</summary>
    /// <exception cref="MeshException">The filter is invalid, or the store is unavailable.</exception>
    public async IAsyncEnumerable<WorkEntry> ScanAsync(
        BackgroundFilter filter, WorkPosition? after, int pageSize, List<string> warnings,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await start.WaitAsync(cancellationToken).ConfigureAwait(false);
        await ValidateAsync(filter).ConfigureAwait(false);
        filter = ResolveMethod(filter, warnings);
        var executing = filter is { State: BackgroundState.Running } or { State: BackgroundState.Queued, IsLimit: false }
            ? await running.ListAsync(filter.Name, filter.IsLimit, warnings, cancellationToken).ConfigureAwait(false)
            : [];

        // The store has the messages and reminders that the nodes have reported, too: as queued, or under a lease.
        var reported = executing.Where(entry => entry.Item!.Kind != BackgroundItemKind.Workflow).Select(entry => entry.Item!.Id).ToHashSet();
        IEnumerable<WorkRange> ranges = filter switch
        {
            { IsOnlyNumbered: true } => messages.GetRanges(filter),
            { State: BackgroundState.Running, IsLimit: true } => [ReadExecuting],
            { State: BackgroundState.Running } => [ReadExecuting, .. messages.GetRanges(filter)],
            _ => GetRanges(filter),
        };
        foreach (var (index, range) in ranges.Index().Skip(after?.Range ?? 0))
        {
            var entries = range(after?.Range == index ? after : null, pageSize, cancellationToken);
            await foreach (var (item, position) in entries.ConfigureAwait(false))
            {
                var isMatch = item is not null && filter.Matches(item) && (item.Node is not null || !reported.Contains(item.Id));
                yield return new(isMatch ? AddPause(MarkSignal(item!)) : null, position with { Range = index });
            }
        }

        IAsyncEnumerable<WorkEntry> ReadExecuting(WorkPosition? last, int size, CancellationToken token) =>
            executing.Where(entry => string.CompareOrdinal(entry.Position.Key, last?.Key) > 0).Chunk(size).ToAsyncEnumerable()
                .SelectMany((page, cancellation) => AddStoredDetailsAsync(filter, page, cancellation));
    }

    /// <exception cref="MeshException">No service, workflow or limit has the name. The message lists the known names.</exception>
    public async Task ThrowIfUnknownAsync(string name, bool isLimit)
    {
        var known = (await ListNamesAsync().ConfigureAwait(false))
            .Where(row => (row.Kind == BackgroundSummaryKind.Limit) == isLimit)
            .Select(row => row.Name)
            .ToList();
        if (!known.Contains(name) && (isLimit || name is not (LimitStatus.Service or ScheduledRuns.Service)))
        {
            var what = isLimit ? "limit. There is no limit" : "service. There is no service or workflow with background work";
            throw WorkErrors.CreateUnknownName($"Unknown {what} named '{name}'. The names are: {string.Join(", ", known.DefaultIfEmpty("none"))}.");
        }
    }

    /// <summary>Lists ended jobs. The filter can name a service in any letter case, and a method also by its C# name.</summary>
    /// <exception cref="MeshException">No job matches, and the service or the method is unknown.</exception>
    public async Task<EndedJobPage> ListEndedAsync(EndedJobFilter filter)
    {
        var all = (await ListNamesAsync().ConfigureAwait(false)).Where(row => row.Kind != BackgroundSummaryKind.Limit)
            .Select(row => row.Name)
            .ToList();
        var service = all.Contains(filter.Service) ? filter.Service : all.Find(name => IsSame(name, filter.Service)) ?? filter.Service;
        var contracts = all.Where(name => service == "" || name == service).Select(findContract).ToList();
        var methods = contracts.SelectMany(contract => contract?.Methods ?? []).ToList();
        var method = methods.SelectMany(known => known.Names).FirstOrDefault(name => IsSame(name, filter.Method))
            ?? methods.Find(known => IsSame(known.Info.Name, filter.Method))?.Name;
        var page = await new EndedJobReader(store).ListAsync(filter with { Service = service, Method = method ?? filter.Method })
            .ConfigureAwait(false);

        // Records outlive their service and their method, so a name is unknown only if it finds nothing.
        if (page.Jobs.Count == 0 && service != "")
        {
            await ThrowIfUnknownAsync(service, isLimit: false).ConfigureAwait(false);
        }

        if (page.Jobs.Count == 0 && filter.Method != "" && method is null && !contracts.Contains(null))
        {
            var names = methods.Select(known => known.Name).Where(name => name[0] != '$').Distinct().Order(StringComparer.Ordinal);
            throw WorkErrors.CreateUnknownName($"Unknown method '{filter.Method}'. The methods are: {string.Join(", ", names)}.");
        }

        return page;

        static bool IsSame(string name, string typed) => name.Equals(typed, StringComparison.OrdinalIgnoreCase);
    }

    private BackgroundFilter ResolveMethod(BackgroundFilter filter, List<string> warnings)
    {
        if (filter is not { Method: { } method, IsLimit: false })
        {
            return filter;
        }

        if (findContract(filter.Name) is { } contract)
        {
            return filter with { MethodAliases = MethodAliases.Find(method, contract) };
        }

        if (char.IsUpper(method[0]))
        {
            warnings.Add($"C# method names select nothing, because {state.NodeName} does not offer {filter.Name}. Use the name that lists show.");
        }

        return filter;
    }

    /// <summary>Adds what only the store knows of running messages and reminders.</summary>
    private async ValueTask<IEnumerable<WorkEntry>> AddStoredDetailsAsync(
        BackgroundFilter filter, WorkEntry[] page, CancellationToken cancellationToken)
    {
        var mail = page.Select(entry => entry.Item!).Where(item => item.Kind != BackgroundItemKind.Workflow).ToList();
        var stored = (await messages.ReadItemsAsync([.. mail.Select(item => item.Number)]).ConfigureAwait(false)).Values.ToList();
        foreach (var range in reminders.GetRanges(filter with { State = BackgroundState.Queued, Ids = [.. mail.Select(item => item.Id)] }))
        {
            var rows = await range(after: null, ScanPageSize, cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false);
            stored.AddRange(rows.Select(row => row.Item).OfType<BackgroundItem>());
        }

        return page.Select(entry => stored.Find(item => item.Id == entry.Item!.Id) is { } row
            ? entry with
            {
                Item = entry.Item! with { Arguments = row.Arguments, CreatedAt = row.CreatedAt, IsDelayed = row.IsDelayed, Error = row.Error },
            }
            : entry);
    }

    private BackgroundPause[] FindPauses(string name, BackgroundSummaryKind kind)
    {
        var (target, now) = (kind == BackgroundSummaryKind.Limit ? PauseTargetKind.Limit : PauseTargetKind.Service, store.Now);
        return [.. store.Pauses.Pauses.Where(pause => pause.Target.Kind == target && pause.Target.Name == name && pause.IsInForce(now))];
    }

    private BackgroundItem MarkSignal(BackgroundItem item) =>
        item is { Kind: not BackgroundItemKind.Workflow, Method: not ("start" or "startWith") } && IsWorkflow(item.Service)
            ? item with { HasBegun = true }
            : item;

    /// <summary>The pause of a workflow holds only its steps, and not the messages to its instances.</summary>
    private BackgroundItem AddPause(BackgroundItem item)
    {
        if (store.Pauses.Pauses.IsEmpty || item.State is BackgroundState.Running or BackgroundState.Waiting or BackgroundState.Failed
            || (item.Kind != BackgroundItemKind.Workflow && IsWorkflow(item.Service)))
        {
            return item;
        }

        var ofLimit = FindPauses(item.Limit ?? "", BackgroundSummaryKind.Limit)
            .Where(pause => pause.Target.Partition is null || pause.Target.Partition == (item.Partition ?? ""));
        if (FindPauses(item.Service, BackgroundSummaryKind.Service).Concat(ofLimit).FirstOrDefault() is not { } found)
        {
            return item;
        }

        var waitsFor = item.State == BackgroundState.Queued ? $"the end of the pause of {found.Target}" : null;
        return item with { Pause = found, WaitsFor = waitsFor };
    }

    private bool IsWorkflow(string name) => findInstances()?.Workflows.Contains(name) == true;

    /// <summary>Messages come first, so that a deletion removes the waiting starts of instances before it removes the instances.</summary>
    private IEnumerable<WorkRange> GetRanges(BackgroundFilter filter)
    {
        if (filter.IsLimit)
        {
            return findInstances()!.GetRanges(filter);
        }

        // The only reminders of a workflow that are listed hold delayed messages, and those are never retried.
        var isWorkflow = IsWorkflow(filter.Name);
        var instances = isWorkflow ? findInstances()!.GetRanges(filter) : [];
        var others = instances.Concat(isWorkflow && filter.State == BackgroundState.Retrying ? [] : reminders.GetRanges(filter));

        // Scheduled jobs share their index with retries, which must not hide the reminders.
        return filter.State == BackgroundState.Scheduled ? others.Concat(messages.GetRanges(filter)) : messages.GetRanges(filter).Concat(others);
    }

    private async ValueTask CountAsync(
        string name, BackgroundSummaryKind kind, HashSet<string> runningIds, WorkCounts counts, CancellationToken cancellationToken)
    {
        try
        {
            if (kind != BackgroundSummaryKind.Limit)
            {
                await messages.CountAsync(name, runningIds, counts).ConfigureAwait(false);
                await reminders.CountAsync(name, kind == BackgroundSummaryKind.Workflow, runningIds, counts, cancellationToken)
                    .ConfigureAwait(false);
            }

            if (kind != BackgroundSummaryKind.Service)
            {
                await findInstances()!.CountAsync(name, kind == BackgroundSummaryKind.Limit, counts, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (MeshException exception) // it must not hide the other summaries
        {
            cancellationToken.ThrowIfCancellationRequested();
            Array.ForEach(Enum.GetValues<BackgroundState>(), counts.MarkCapped);
            counts.Warning = $"Failed to count the work of {name}: {exception.Message}";
        }
    }

    private async Task ValidateAsync(BackgroundFilter filter)
    {
        // An empty text would select everything, which is rarely what a script with an unset variable means.
        string?[] texts =
            [filter.Key, filter.KeyPrefix, filter.Method, filter.ErrorText, filter.ErrorGroup, filter.ArgumentText, filter.Partition];
        if (texts.Contains("") || filter.Ids?.Count > MaxPageSize || !Enum.IsDefined(filter.State))
        {
            throw WorkErrors.CreateInvalid(
                $"The filter is invalid. It must have one of the six states, at most {MaxPageSize} IDs, and no empty text.");
        }

        await ThrowIfUnknownAsync(filter.Name, filter.IsLimit).ConfigureAwait(false);
    }
}
