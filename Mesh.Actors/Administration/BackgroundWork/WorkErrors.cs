namespace Mesh.Administration;

/// <summary>Creates the errors of lists and actions. None is a refusal, because a refusal would fail a calling step for good.</summary>
internal static class WorkErrors
{
    public static MeshException CreateInvalid(string message) => new("bad-arguments", message, Outcome.Rejected, Reason.Malformed);

    public static MeshException CreateUnknownName(string message) => new("unknown-name", message, Outcome.Rejected, Reason.UnknownService);

    public static MeshException CreateUnavailable(string why) =>
        new("store-unavailable", $"Cannot access background work: {why}", Outcome.Rejected, Reason.StoreUnavailable);
}
