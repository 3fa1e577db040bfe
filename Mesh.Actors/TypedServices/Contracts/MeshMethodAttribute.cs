namespace Mesh;

/// <summary>Names a method of a contract, where its name in C# is taken, or was another before.</summary>
/// <remarks>
/// Without it a method is called by its name in C#, with a small first letter and without <c>Async</c> at the end: <c>add</c> for
/// <c>AddAsync</c>. Upper and lower case count as equal.
/// </remarks>
/// <param name="name">The name that calls carry: letters, digits, hyphens and underscores.</param>
/// <param name="otherNames">Names that the service answers to as well, for callers that know an older contract.</param>
[AttributeUsage(AttributeTargets.Method)]
public sealed class MeshMethodAttribute(string name, params string[] otherNames) : Attribute
{
    /// <summary>The name that calls carry.</summary>
    public string Name { get; } = name;

    /// <summary>Names that the service answers to as well.</summary>
    public IReadOnlyList<string> OtherNames { get; } = otherNames;
}
