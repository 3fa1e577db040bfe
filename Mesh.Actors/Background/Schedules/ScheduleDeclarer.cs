using System.Collections.Concurrent;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Background;

/// <summary>Sends the definitions of a node to the keys of its schedules: when the node is ready, and after each change of the members.</summary>
/// <remarks>
/// A stored definition stays while any member has it. After a change of the members, a node therefore leaves a schedule to the key's owner
/// if the node's own definition is stored and the owner has the schedule.
/// </remarks>
internal sealed class ScheduleDeclarer(NodeSchedules schedules, ScheduleClient client, ScheduleReports reports, ScheduleWarnings warnings)
    : IDisposable
{
    private const int Concurrency = 8;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Repeating the declarations repairs a key that an operator has dropped, or that a restore has replaced.</summary>
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(10);

    private readonly CancellationTokenSource _stop = new();

    /// <summary>The hash of each schedule's stored definition, as of this node's last declaration.</summary>
    private readonly ConcurrentDictionary<string, string> _storedHashes = new();

    /// <summary>Whether the node declares its schedules without a trigger.</summary>
    public bool IsActive => schedules is { RunByThemselves: true, Definitions.Count: > 0 };

    /// <inheritdoc cref="NodeSchedules.IsOnStandby"/>
    public bool IsOnStandby => schedules.IsOnStandby;

    public void Start(Func<bool> isReady)
    {
        if (IsActive)
        {
            WorkPool.Queue(static start => _ = start.Declarer.RunAsync(start.IsReady), (Declarer: this, IsReady: isReady), preferLocal: false);
        }
    }

    /// <summary>Declares all schedules once. Returns false if a declaration must be repeated.</summary>
    public Task<bool> TryDeclareAllAsync(CancellationToken cancellationToken) => TryDeclareManyAsync(schedules.Definitions.Keys, cancellationToken);

    public void Dispose() => _stop.Cancel(); // the source has no timer, so there is nothing to free

    private async Task<bool> TryDeclareManyAsync(IEnumerable<string> names, CancellationToken cancellationToken)
    {
        warnings.ReportPossibleRenames();
        var isSettled = true;
        foreach (var chunk in names.Chunk(Concurrency))
        {
            var results = await Task.WhenAll(chunk.Select(name => TryDeclareAsync(name, schedules.Definitions[name], cancellationToken)))
                .ConfigureAwait(false);
            isSettled &= !results.Contains(false);
        }

        return isSettled;
    }

    private async Task RunAsync(Func<bool> isReady)
    {
        var (clock, declaredFor, repeatAt) = (schedules.Node.Clock, Array.Empty<NodeIdentity>(), TimeSpan.Zero);
        while (!_stop.IsCancellationRequested)
        {
            var view = schedules.GetView();
            reports.ClearForeignAlarms(view);

            // A member that changes its status can take keys over, and the new owner learns its alarms from the declaration.
            NodeIdentity[] members = [.. view.Members.Where(ScheduleRoles.Counts).Select(member => member.Identity), .. GetOwners(view)];
            var declaresAll = clock.Monotonic() >= repeatAt;
            var isDue = declaresAll || !members.SequenceEqual(declaredFor);
            if (schedules.IsOnStandby)
            {
                repeatAt = TimeSpan.Zero; // declare as soon as this cluster runs the schedules
            }
            else if (isDue && isReady() && !schedules.Node.IsResetting)
            {
                var names = schedules.Definitions.Keys.Where(name => declaresAll || !IsLeftToOwner(view, name));
                if (await TryDeclareManyAsync(names, _stop.Token).ConfigureAwait(false))
                {
                    declaredFor = members;
                    repeatAt = declaresAll ? clock.Monotonic() + RepeatInterval : repeatAt;
                }
            }

            await Task.Delay(PollInterval, clock, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        static IEnumerable<NodeIdentity> GetOwners(MeshView view) =>
            view.Services.GetValueOrDefault(ScheduledRuns.Service)?.Members.Select(member => member.Identity) ?? [];
    }

    private bool IsLeftToOwner(MeshView view, string name) =>
        _storedHashes.TryGetValue(name, out var stored) && stored == schedules.Definitions[name].Hash
        && ScheduleRules.IsDeclaredByOtherOwner(view, name);

    private async Task<bool> TryDeclareAsync(string name, ScheduleDefinition definition, CancellationToken cancellationToken)
    {
        try
        {
            // The key's owner may not have noticed yet that the last node with the stored definition has left.
            var stored = await client.DeclareAsync(name, definition, cancellationToken).ConfigureAwait(false);
            _storedHashes[name] = stored;
            return ScheduleRoles.HasDefinition(schedules.GetView().Members, name, stored);
        }
        catch (Exception exception) // the loop must continue
        {
            if (!cancellationToken.IsCancellationRequested && !schedules.Node.IsResetting)
            {
                schedules.Node.ThrottledLog.Of(nameof(ScheduleDeclarer)).ScheduleNotDeclared(name, exception.Message);
            }

            return false;
        }
    }
}
