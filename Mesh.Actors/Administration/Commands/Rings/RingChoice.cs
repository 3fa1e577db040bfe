using System.Collections.Immutable;
using Mesh.Inspection;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Selects the rings of a command. Services offered by the same nodes have equal rings, which are shown once.</summary>
internal static class RingChoice
{
    /// <summary>Returns one service, or all of them if none is named; sorted, in groups with equal rings.</summary>
    /// <exception cref="CommandFailedException">No member offers the service, or any service.</exception>
    public static ImmutableArray<ImmutableArray<ServiceView>> Of(IMeshState state, string? service)
    {
        var services = state.View.Services;
        if (services.Count == 0)
        {
            throw new CommandFailedException("There is no ring, because this node knows of no member that offers a service.");
        }

        if (service is not null)
        {
            return services.TryGetValue(service, out var one)
                ? [[one]]
                : throw new CommandFailedException(ServiceNames.Unknown(service, state));
        }

        return
        [
            .. services.Values
                .OrderBy(each => each.Name, StringComparer.Ordinal)
                .GroupBy(each => each.Ring.Digest)
                .Select(group => group.ToImmutableArray()),
        ];
    }

    /// <summary>The names of services that share a ring.</summary>
    public static string NamesOf(ImmutableArray<ServiceView> services) => string.Join(", ", services.Select(one => one.Name));
}
