using Mesh.Primitives;

namespace Mesh.Gateway.Http;

/// <summary>Why the gateway itself rejected a request: no handler ran, and no node was tried.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Reason">The reason for programs: one of <see cref="EnumNames"/>, or one that only HTTP has.</param>
/// <param name="Detail">The value at fault, what was found, and what was wanted.</param>
internal sealed record GatewayFault(int Status, string Reason, string Detail)
{
    /// <summary>An invalid header.</summary>
    internal static GatewayFault Header(string detail) =>
        new(StatusCodes.Status400BadRequest, "invalid-header", detail);

    /// <summary>An invalid key.</summary>
    internal static GatewayFault Key(string detail) => Rejected(Mesh.Reason.InvalidKey, detail);

    /// <summary>A request that the runtime would reject for the same reason, with the same status.</summary>
    internal static GatewayFault Rejected(Reason reason, string detail) =>
        new(OutcomeStatus.Of(Outcome.Rejected, reason), EnumNames.Of(reason), detail);
}
