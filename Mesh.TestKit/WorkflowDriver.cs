using System.Reflection;
using Mesh.TestKit.Time;
using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit;

/// <summary>Moves the test's clock from one due time of a workflow instance to the next, and waits for the work between them.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="clock">The test's clock.</param>
/// <param name="timers">The timers that steps wait for.</param>
/// <param name="timeout">How long the instance can take to become idle, in real time.</param>
/// <param name="createTimeout">Creates the exception for a problem, with the nodes' log.</param>
internal sealed class WorkflowDriver(MeshTestCluster cluster, TimeProvider clock, StepTimers timers, TimeSpan timeout, Func<string, Exception> createTimeout)
{
    /// <summary>A whole run can take this many timeouts. Beyond that, the workflow is probably endless.</summary>
    private const int TimeoutsPerRun = 10;

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(5);

    /// <summary>After this real time, a due time that has passed is one that the instance ignores, for example while it catches up.</summary>
    private static readonly TimeSpan OverdueWait = TimeSpan.FromSeconds(3);

    /// <summary>Returns when the instance has ended, or when it is idle after the duration has passed.</summary>
    /// <param name="instance">A proxy of the instance.</param>
    /// <param name="duration">How far the clock moves; null for no limit.</param>
    public async Task RunAsync(object instance, TimeSpan? duration)
    {
        var proxy = instance as ContractProxy ?? throw new ArgumentException("The instance must come from MeshTestCluster.Get.", nameof(instance));
        var end = clock.GetUtcNow() + duration;
        var began = TimeProvider.System.GetTimestamp();
        var movedAt = began;
        while (true)
        {
            await cluster.Settle().ConfigureAwait(false);
            var waited = TimeProvider.System.GetElapsedTime(movedAt);
            var plan = new Plan(clock.GetUtcNow(), IgnoresOverdue: waited > OverdueWait);
            if (!await ExamineAsync(proxy.Service, proxy.Key, plan, mustEnd: end is null).ConfigureAwait(false))
            {
                return;
            }

            if (waited > timeout || TimeProvider.System.GetElapsedTime(began) > TimeoutsPerRun * timeout)
            {
                throw createTimeout($"The workflow instance {proxy} is still running. {plan.Busy ?? "If it is endless, use RunFor."}");
            }

            if (plan.Busy is not null || (end is null && plan is { Next: null, Signals: [] }))
            {
                await Task.Delay(Poll).ConfigureAwait(false);
                continue;
            }

            if (plan.Now >= end)
            {
                return;
            }

            Advance((plan.Next is null || plan.Next > end ? end : plan.Next) - plan.Now ?? throw new InvalidOperationException(
                $"The workflow instance {proxy} cannot end, because it waits without a timeout for {string.Join(", ", plan.Signals)}. Send the signal first."));
            movedAt = TimeProvider.System.GetTimestamp();
        }
    }

    private IEnumerable<IWorkflowOperations> Operations =>
        cluster.Nodes.Select(node => node.Services.GetService<IWorkflowOperations>()).OfType<IWorkflowOperations>();

    /// <summary>Adds what an instance and its children wait for to the plan. Returns false if the instance has ended.</summary>
    private async Task<bool> ExamineAsync(string service, string key, Plan plan, bool mustEnd, bool isChild = false)
    {
        var operations = Operations.FirstOrDefault(node => node.Services.Contains(service))
            ?? throw new InvalidOperationException($"No running node has the workflow '{service}'. Add it with AddWorkflow.");
        var status = await operations.GetStatusAsync(service, key, CancellationToken.None).ConfigureAwait(false);
        if (status.Phase == WorkflowPhase.NotStarted && mustEnd && !isChild)
        {
            throw new InvalidOperationException($"The workflow instance {service}/{key} does not exist. Start it first.");
        }

        if (status.Phase == WorkflowPhase.Blocked)
        {
            return mustEnd ? throw new InvalidOperationException($"The workflow instance {service}/{key} is blocked. {status.Error!.Message}") : true;
        }

        foreach (var open in status.Open)
        {
            await ExamineAsync(open, plan, mustEnd).ConfigureAwait(false);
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
            case { DueAt: { } due }:
                plan.Add(due, open.Name);
                break;
            case { Kind: WorkflowOperationKind.Receive }:
                plan.Signals.Add($"the signal '{open.Target}'");
                break;
            case { Kind: WorkflowOperationKind.Child } when open.Target!.Split('/', 2) is [var service, var key] && plan.Children.Add(open.Target):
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

    private void ExamineRunningStep(string name, DateTimeOffset leaseEnd, Plan plan)
    {
        var (waiting, next) = timers.Read();
        if (Operations.Sum(node => node.ActiveSteps) > waiting)
        {
            plan.Busy = $"The step '{name}' has not returned. A step that waits for the test's clock must get its TimeProvider from the "
                + "container, because a delay on the FakeTimeProvider itself is not seen.";
            return;
        }

        // The clock stops within the lease, so that the node of the step can renew it.
        var half = (leaseEnd - plan.Now) / 2;
        plan.Add(half > TimeSpan.FromSeconds(1) ? plan.Now + half : leaseEnd, name);
        if (next is { } due)
        {
            plan.Add(due, name);
        }
    }

    private void ExamineMessage(WorkflowOperation open, Plan plan)
    {
        var retries = cluster.Database.Tables.AllMail.Where(message => $"{message.Key.Service}/{message.Key.Key}" == open.Target && message.Mail.IsParked);
        if (retries.Min(message => message.Mail.Due) is { } retry)
        {
            plan.Add(retry, open.Name);
        }
        else
        {
            plan.Busy = $"'{open.Name}' has no answer from {open.Target}. Check that the service was added, and that its method does not keep throwing.";
        }
    }

    /// <summary>Calls the method by its name, so that the test kit does not depend on the package of <c>FakeTimeProvider</c>.</summary>
    private void Advance(TimeSpan time)
    {
        var advance = clock.GetType().GetMethod("Advance", [typeof(TimeSpan)])
            ?? throw new InvalidOperationException("The workflow waits for a time, but the cluster's clock cannot be moved. Start the cluster with a FakeTimeProvider.");
        advance.Invoke(clock, BindingFlags.DoNotWrapExceptions, binder: null, [time], culture: null);
    }

    /// <summary>What has to happen next.</summary>
    private sealed record Plan(DateTimeOffset Now, bool IgnoresOverdue)
    {
        /// <summary>The earliest due time in the future.</summary>
        public DateTimeOffset? Next { get; private set; }

        /// <summary>Describes work that the clock must wait for; null if there is none.</summary>
        public string? Busy { get; set; }

        public List<string> Signals { get; } = [];

        public HashSet<string> Children { get; } = [];

        public void Add(DateTimeOffset due, string name)
        {
            if (due > Now)
            {
                Next = Next < due ? Next : due;
            }
            else if (!IgnoresOverdue)
            {
                Busy ??= $"'{name}' is due, and has not continued.";
            }
        }
    }
}
