namespace Mesh.Contracts;

/// <summary>Marks the calls that an operator makes with <c>pbm</c>, and all work that follows from them.</summary>
/// <remarks>A wire format and a stored format. The value does not identify the caller, so nodes that do not know it pass it on.</remarks>
internal static class OperatorContext
{
    private const string Name = "mesh-operator";

    /// <summary>The context of an operator's call.</summary>
    public static RequestContext Value { get; } = RequestContext.Add(context: null, new(Name, identifiesCaller: false, "true"u8.ToArray()));

    /// <summary>Whether a context has this mark. An application's context type with the same name is not the mark.</summary>
    public static bool IsIn(RequestContext? context) => context?.Find(Name) is { } value && value.Json.SequenceEqual("true"u8);
}
