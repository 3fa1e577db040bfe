using System.Collections.Immutable;
using Mesh.FailureDetection;

namespace Mesh.Services;

/// <summary>Finds the keys whose work must end on this replica, although it does not serve them as their owner.</summary>
internal static class HeldKeys
{
    /// <summary>Returns the hashes of as many keys as a status can list.</summary>
    /// <param name="services">The services of the replica.</param>
    /// <param name="cause">Why the replica stands aside; none if it only stands in for other replicas.</param>
    /// <param name="isDraining">Whether the replica has begun to stop its keys.</param>
    public static ImmutableArray<ulong> List(ServiceHosts services, ReplicaProblem cause, bool isDraining)
    {
        var hashes =
            from host in services.Keyed
            where host.Strict is { StandAside: not null }
            from key in ListKeys(host, cause, isDraining)
            select ReplicaStatus.GetHash(host.Definition.Name, key.IsDetached ? host.PositionOf(key.Key) : key.Position);
        return [.. hashes.Distinct().Take(ReplicaStatus.MaxHeldKeys).Order()];
    }

    /// <summary>Returns whether a status can list all keys that have not stopped.</summary>
    public static bool CanListAll(ServiceHosts services) =>
        !services.Keyed.Where(host => host.Strict is { StandAside: not null }).SelectMany(ListNotStopped).Skip(ReplicaStatus.MaxHeldKeys).Any();

    private static IEnumerable<Activation> ListKeys(KeyedHost host, ReplicaProblem cause, bool isDraining)
    {
        if (cause == ReplicaProblem.Draining && host.Strict!.StandsAside)
        {
            return ListNotStopped(host);
        }

        // A slow claim would arrive after the claim of the stand-in, and discard the call that the stand-in runs.
        if (cause == ReplicaProblem.StoreSlow && host.Strict!.StandsAside)
        {
            return host.Claiming.Keys.Concat(ListRunning(host, cause));
        }

        // An owner returns when its last stand-in begins to stop, and must wait for the hooks that run on that stand-in.
        var hooked = isDraining && cause == ReplicaProblem.None
            ? ListNotStopped(host).Where(key => key.HasDeactivationHook && !host.Strict!.ServesAsOwnerAt(key.Position))
            : [];
        return ListRunning(host, cause).Concat(hooked);
    }

    /// <summary>A stopping key still commits its deactivation hook, and hands its messages back.</summary>
    private static IEnumerable<Activation> ListNotStopped(KeyedHost host) =>
        host.Activations.Concat(host.Stopping).Select(key => key.Value).Where(key => key.GetPhase(host.Now) != WorkPhase.Overdue);

    private static IEnumerable<Activation> ListRunning(KeyedHost host, ReplicaProblem cause) => host.HangWatch.ListBusy().Where(key =>
    {
        // Without the database, the commit cannot succeed here, so a method that has ended must run again elsewhere.
        var phase = key.GetPhase(host.Now);
        var mustEndHere = phase == WorkPhase.InMethod || (phase == WorkPhase.Begun && cause != ReplicaProblem.StoreLost);

        // A job has its lease, but a replica with a problem may be unable to renew that lease.
        return mustEndHere && (key.IsDetached ? cause != ReplicaProblem.None : !host.Strict!.ServesAsOwnerAt(key.Position));
    });
}
