using Mesh.Gateway.Http;
using Mesh.Primitives;
using Mesh.Telemetry;
using Yarp.ReverseProxy.Forwarder;

namespace Mesh.Gateway.Forwarding;

/// <summary>
/// Logs why requests could not be forwarded, or their responses broke off: throttled for each upstream and cause, where the
/// forwarder itself would log a stack for each. Thread-safe.
/// </summary>
internal sealed class ForwardFailureLog(ILoggerFactory logs, TimeProvider clock)
{
    private readonly ThrottledLog _log = new(logs.CreateLogger("Mesh.Gateway"), clock);

    /// <summary>Records the end of a forwarded request; logs nothing if it succeeded, or failed because of its caller.</summary>
    /// <param name="context">The request.</param>
    /// <param name="upstream">The upstream's name.</param>
    /// <param name="failure">The result of a request without a response; null where there was one.</param>
    /// <param name="error">The forwarder's error.</param>
    internal void Record(HttpContext context, string upstream, RequestResult? failure, ForwarderError error)
    {
        if (!IsOfUpstream(error) || context.RequestAborted.IsCancellationRequested)
        {
            return;
        }

        var cause = failure is { } known ? EnumNames.Of(known.Reason) : EnumNames.Of(error);
        var why = failure?.Detail ?? context.Features.Get<IForwarderErrorFeature>()?.Exception?.GetBaseException().Message;
        _log.Of($"{upstream} {cause}").ForwardFailed(upstream, cause, why ?? "no details are available");
    }

    private static bool IsOfUpstream(ForwarderError error) => error
        is ForwarderError.Request or ForwarderError.RequestCreation or ForwarderError.RequestTimedOut
        or ForwarderError.RequestBodyDestination
        or ForwarderError.ResponseHeaders or ForwarderError.ResponseBodyDestination
        or ForwarderError.UpgradeRequestDestination or ForwarderError.UpgradeResponseDestination;
}
