namespace Mesh.Contracts;

/// <summary>
/// Marks the calls of an endpoint that passes its user on, if its caller is not authenticated. Such a caller must not count as the
/// application's own code, which has no user either.
/// </summary>
/// <remarks>A wire format and a stored format. The value does not identify the caller, so nodes that do not know it pass it on.</remarks>
internal static class AnonymousContext
{
    private const string Name = "mesh-anonymous";

    public static RequestContext AddTo(RequestContext? context) =>
        RequestContext.Add(context, new(Name, identifiesCaller: false, "true"u8.ToArray()));

    public static bool IsIn(RequestContext? context) => context?.Find(Name) is not null;
}
