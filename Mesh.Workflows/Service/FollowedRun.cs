using System.Globalization;
using System.Text;
using Mesh.Contracts;

namespace Mesh.Workflows;

/// <summary>Ties a cancellation or a termination that is stored behind a waiting start to the run that this start creates.</summary>
/// <remarks>
/// A stored format: an optional context value with the <see cref="Instance.Restarts"/> of that run. Earlier releases ignore the value.
/// </remarks>
internal static class FollowedRun
{
    private const string Name = "mesh-followed-run";

    /// <summary>Returns a context that names the next run of an instance.</summary>
    public static RequestContext AddTo(RequestContext? context, Instance instance) => RequestContext.Add(
        context, new(Name, identifiesCaller: false, ToJson(instance.Phase == WorkflowPhase.NotStarted ? 0 : instance.Restarts + 1)));

    /// <summary>Whether a context names a run, and the instance is not that run. A direct call may have overtaken the start.</summary>
    public static bool IsMissing(RequestContext? context, Instance instance) =>
        context?.Find(Name) is { } value && !(instance.WasSent && value.Json.SequenceEqual(ToJson(instance.Restarts)));

    private static byte[] ToJson(long restarts) => Encoding.ASCII.GetBytes(restarts.ToString(CultureInfo.InvariantCulture));
}
