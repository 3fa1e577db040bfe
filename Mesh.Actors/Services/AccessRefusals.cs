namespace Mesh.Services;

/// <summary>Recognizes the refusals that a caller can get for a key to which it has no access.</summary>
internal static class AccessRefusals
{
    /// <summary>Invalid arguments count for a caller with an identity, because they are refused before a filter can check that caller.</summary>
    public static bool TurnsCallerAway(this Reason reason, Guid caller) =>
        reason is Reason.Forbidden or Reason.Unauthenticated || (reason == Reason.Malformed && caller != Guid.Empty);
}
