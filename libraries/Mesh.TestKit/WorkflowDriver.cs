using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit;

/// <summary>
/// Moves the test's clock from one due time in the cluster to the next while an instance runs, and waits for the work between them.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="clock">The test's clock.</param>
/// <param name="waits">Waits for the cluster's work.</param>
/// <param name="timeout">How long the instance can take to become idle, in real time.</param>
internal sealed class WorkflowDriver(MeshTestCluster cluster, TimeProvider clock, ClusterWaits waits, TimeSpan timeout)
{
    /// <summary>
    /// After this many stops for other work, each stop moves the clock by at least a hundredth of the time that has passed. A reminder that
    /// is due each second would otherwise make a wait of a month take hours.
    /// </summary>
    private const int MaxExactStops = 500;

    /// <summary>If other keys keep committing, the clock moves after the instance has had the same plan this often.</summary>
    private const int MaxEqualPlans = 3;

    private const int PageSize = 1_000;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(5);

    /// <summary>How long the clock waits for a step or a call of another instance, which the test may keep busy on purpose.</summary>
    private static readonly TimeSpan GraceOfOthers = TimeSpan.FromSeconds(3);

    private readonly ClusterPauses _pauses = new(cluster);

    /// <summary>Returns when the instance has ended, or when it is idle after the duration has passed.</summary>
    /// <param name="instance">A proxy of the instance.</param>
    /// <param name="duration">How far the clock moves; null for no limit.</param>
    public async Task RunAsync(object instance, TimeSpan? duration)
    {
        var proxy = instance as ContractProxy
            ?? throw new ArgumentException("The instance must come from MeshTestCluster.Get.", nameof(instance));
        var end = clock.GetUtcNow() + duration;
        var began = TimeProvider.System.GetTimestamp();
        var (movedAt, equalPlans, previousNext) = (began, 0, (DateTimeOffset?)null);
        var others = new OtherWork(clock.GetUtcNow());
        await waits.SettleAsync().ConfigureAwait(false);
        while (true)
        {
            var (commits, waited) = (waits.Commits, TimeProvider.System.GetElapsedTime(movedAt));
            var plan = new Plan(clock.GetUtcNow());
            if (!await ExamineAsync(proxy.Service, proxy.Key, plan, mustEnd: end is null).ConfigureAwait(false))
            {
                return;
            }

            if (waited > timeout || TimeProvider.System.GetElapsedTime(began) > ClockDriver.TimeoutsPerRun * timeout)
            {
                throw waits.CreateTimeout($"The workflow instance {proxy} is still running. {plan.Busy ?? "If it is endless, use RunFor."}");
            }

            var isBusy = plan.Busy is not null || (end is null && plan is { Next: null, Signals: [], Pause: null });
            var rest = isBusy || plan.Now >= end
                ? new(plan.Now)
                : await ExamineOthersAsync(plan, $"{proxy.Service}/{proxy.Key}").ConfigureAwait(false);
            await Task.Delay(isBusy ? Poll : TimeSpan.Zero).ConfigureAwait(false);

            // The examination activates instances, and a step may have returned meanwhile. Without a commit, the plans still hold.
            await waits.SettleAsync(renewsGrace: false, minGrace: rest.Busy is null ? default : GraceOfOthers).ConfigureAwait(false);
            (equalPlans, previousNext) = (!isBusy && plan.Next == previousNext ? equalPlans + 1 : 0, plan.Next);
            if (isBusy || (waits.Commits != commits && equalPlans < MaxEqualPlans))
            {
                continue;
            }

            if (plan.Now >= end)
            {
                return;
            }

            if (end is null && plan is { Next: null, Pause: { } pause })
            {
                throw new InvalidOperationException(
                    $"The workflow instance {proxy} cannot end, because {pause.Target} is paused. Call ResumeAsync first, or use RunFor.");
            }

            if (others.ChooseStop(plan.Next is null || plan.Next > end ? end : plan.Next, rest) is not { } stop)
            {
                throw new InvalidOperationException(
                    $"The workflow instance {proxy} cannot end, because it waits without a timeout for {string.Join(", ", plan.Signals)}. "
                    + "Send the signal first.");
            }

            ClockDriver.Move(clock, stop - plan.Now);
            await waits.SettleAsync(renewsGrace: false).ConfigureAwait(false);
            (movedAt, equalPlans) = (TimeProvider.System.GetTimestamp(), 0);
        }
    }

    private IEnumerable<IWorkflowOperations> Operations =>
        cluster.Nodes.Select(node => node.Services.GetService<IWorkflowOperations>()).OfType<IWorkflowOperations>();

    /// <summary>Returns what the rest of the cluster waits for: other instances, reminders, and messages that are retried.</summary>
    private async Task<Plan> ExamineOthersAsync(Plan own, string instance)
    {
        var plan = new Plan(own.Now);
        plan.Examined.UnionWith(own.Examined.Append(instance));
        var workflows = Operations.SelectMany(node => node.Services).ToHashSet();
        foreach (var service in workflows)
        {
            try
            {
                await ExamineRunningAsync(service, plan).ConfigureAwait(false);
            }
            catch (MeshException exception) // the test may have cut a node off, or the store may still be building its index
            {
                plan.Busy = $"Cannot read the instances of '{service}': {exception.Code}.";
            }
        }

        var tables = cluster.Database.Tables;
        var reminders = tables.AllRows
            .Where(row => !workflows.Contains(row.Key.Service) && !_pauses.IsPausedLimit(row.Key))
            .Select(row => row.Value.Stored.Wake);
        if (_pauses.FindNextEnd(plan.Now) is { } resume)
        {
            plan.Add(resume);
        }

        if (reminders.Concat(tables.AllMail.Select(row => row.Message.Due)).Where(due => due > plan.Now).Min() is { } earliest)
        {
            plan.Add(earliest);
        }

        return plan;
    }

    private async Task ExamineRunningAsync(string service, Plan plan)
    {
        string? next = null;
        do
        {
            var page = await FindOperations(service)
                .ListAsync(service, WorkflowPhase.Running, keyPrefix: null, PageSize, next, CancellationToken.None)
                .ConfigureAwait(false);
            foreach (var item in page.Items)
            {
                if (plan.Examined.Add($"{service}/{item.Key}"))
                {
                    await ExamineAsync(service, item.Key, plan, mustEnd: false).ConfigureAwait(false);
                }
            }

            next = page.ContinuationToken;
        }
        while (next is not null);
    }

    private IWorkflowOperations FindOperations(string service) => Operations.FirstOrDefault(node => node.Services.Contains(service))
        ?? throw new InvalidOperationException($"No running node has the workflow '{service}'. Add it with AddWorkflow.");

    /// <summary>Adds what an instance and its children wait for to the plan. Returns false if the instance has ended.</summary>
    private async Task<bool> ExamineAsync(string service, string key, Plan plan, bool mustEnd, bool isChild = false)
    {
        var status = await FindOperations(service).GetStatusAsync(service, key, CancellationToken.None).ConfigureAwait(false);
        if (status.Phase == WorkflowPhase.NotStarted && mustEnd && !isChild)
        {
            throw new InvalidOperationException($"The workflow instance {service}/{key} does not exist. Start it first.");
        }

        if (status.Phase == WorkflowPhase.Blocked)
        {
            return mustEnd
                ? throw new InvalidOperationException($"The workflow instance {service}/{key} is blocked. {status.Error!.Message}")
                : true;
        }

        if (status.TimeoutAt is { } timeoutAt)
        {
            plan.Add(timeoutAt);
        }

        foreach (var open in status.Open)
        {
            if (await _pauses.FindAsync(service, key, open, plan.Now).ConfigureAwait(false) is { } pause)
            {
                plan.Add(pause);
            }
            else
            {
                await ExamineAsync(open, plan, mustEnd).ConfigureAwait(false);
            }
        }

        return status.Phase == WorkflowPhase.Running;
    }

    private async Task ExamineAsync(WorkflowOperation open, Plan plan, bool mustEnd)
    {
        switch (open)
        {
            case { Kind: WorkflowOperationKind.Step, IsRunning: true, DueAt: { } leaseEnd }:
                ExamineRunningStep(open.Name, leaseEnd, plan);
                break;
            case { QueuedAt: { } queuedAt }:
                ExamineQueuedStep(open, plan.Now - queuedAt, plan);
                break;
            case { Limit: { } limit, DueAt: { } asksAgainAt }:
                plan.Add(asksAgainAt > plan.Now ? asksAgainAt : plan.Now.AddMinutes(1)); // a patrol wakes it, not a reminder
                ExamineLimit(limit, plan);
                break;
            case { DueAt: { } due }:
                plan.Add(due);
                break;
            case { Kind: WorkflowOperationKind.Receive }:
                plan.Signals.Add($"the signal '{open.Target}'");
                break;
            case { IsRunning: false, HasEnded: false }: // the method has thrown, so the operation does not begin
                break;
            case { Kind: WorkflowOperationKind.Child } when open.Target!.Split('/', 2) is [var service, var key]
                && plan.Examined.Add(open.Target):
                if (!await ExamineAsync(service, key, plan, mustEnd, isChild: true).ConfigureAwait(false))
                {
                    ExamineMessage(open, plan);
                }

                break;
            case { Kind: WorkflowOperationKind.Call }:
                ExamineMessage(open, plan);
                break;
        }
    }

    /// <summary>The steps that have the workers stop the clock by themselves. A new owner finds its queue within a second.</summary>
    private void ExamineQueuedStep(WorkflowOperation step, TimeSpan waited, Plan plan)
    {
        var (waiting, _) = waits.Clocks.Timers.ReadSteps();
        if (Operations.Sum(node => node.ActiveSteps) > waiting)
        {
            plan.Busy = $"The step '{step.Name}' waits for a worker, and the steps before it have not returned.";
        }

        var seconds = waiting == 0 ? 1 : Math.Clamp(Math.Floor(waited.TotalSeconds), 1, 30);
        plan.Add(step.DueAt ?? plan.Now.AddSeconds(seconds));
    }

    private void ExamineRunningStep(string name, DateTimeOffset leaseEnd, Plan plan)
    {
        var (waiting, next) = waits.Clocks.Timers.ReadSteps();
        if (Operations.Sum(node => node.ActiveSteps) > waiting)
        {
            plan.Busy = $"The step '{name}' has not returned. A step that waits for the test's clock must get its TimeProvider from the "
                + "container, because a delay on the FakeTimeProvider itself is not seen.";
            return;
        }

        plan.Add(ClockDriver.ChooseStopWithin(plan.Now, leaseEnd));
        if (next is { } due)
        {
            plan.Add(due);
        }
    }

    /// <summary>The limit wakes when its rate allows the next grant.</summary>
    private void ExamineLimit(string limit, Plan plan)
    {
        if (cluster.Database.Tables.Read(new(LimitStatus.Service, limit))?.Stored.Wake is { } wake)
        {
            plan.Add(wake);
        }
    }

    private void ExamineMessage(WorkflowOperation open, Plan plan)
    {
        var retries = cluster.Database.Tables.AllMail.Where(
            message => $"{message.Key.Service}/{message.Key.Key}" == open.Target);
        if (retries.Min(message => message.Message.Due) is { } retry)
        {
            plan.Add(retry);
        }
        else
        {
            plan.Busy = $"'{open.Name}' has no answer from {open.Target}. Check that the service was added, and that its method does not "
                + "keep throwing.";
        }
    }

    /// <summary>Decides how the rest of the cluster holds the clock back during one run.</summary>
    /// <param name="began">The test's time at the start of the run.</param>
    private sealed class OtherWork(DateTimeOffset began)
    {
        private int _stops;

        /// <summary>Returns the time to move the clock to; null if nothing is left that could send the instance a signal.</summary>
        /// <param name="own">The next due time of the instance, or the end of the run; null if there is neither.</param>
        /// <param name="rest">What the rest of the cluster waits for.</param>
        public DateTimeOffset? ChooseStop(DateTimeOffset? own, Plan rest)
        {
            if (rest.Next is not { } other || other >= own)
            {
                return own;
            }

            _stops++;
            if (_stops <= MaxExactStops)
            {
                return other;
            }

            var earliest = rest.Now + ((rest.Now - began) / 100);
            return own is null ? null : new[] { own, other > earliest ? other : earliest }.Min();
        }
    }

    /// <summary>What has to happen next.</summary>
    private sealed record Plan(DateTimeOffset Now)
    {
        /// <summary>The earliest due time in the future.</summary>
        public DateTimeOffset? Next { get; private set; }

        /// <summary>Describes work that the clock must wait for; null if there is none.</summary>
        public string? Busy { get; set; }

        public List<string> Signals { get; } = [];

        /// <summary>The <c>service/key</c> of the other instances that the plan covers.</summary>
        public HashSet<string> Examined { get; } = [];

        /// <summary>A pause without an end that holds an operation; null if there is none.</summary>
        public BackgroundPause? Pause { get; private set; }

        public void Add(BackgroundPause pause)
        {
            if (pause.Until is { } until)
            {
                Add(until);
            }
            else
            {
                Pause = pause;
            }
        }

        public void Add(DateTimeOffset due)
        {
            if (due > Now)
            {
                Next = Next < due ? Next : due;
            }
        }
    }
}
