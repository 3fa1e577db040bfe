namespace Mesh;

/// <summary>
/// Sets the name by which a method of a contract is called. Use this attribute for overloads, and to keep the old name of a renamed method.
/// </summary>
/// <remarks>
/// By default, the name is the C# name with a lowercase first letter and without the suffix <c>Async</c>. For example, <c>AddAsync</c> is
/// called <c>add</c>. Names are not case-sensitive.
/// </remarks>
/// <param name="name">The name that callers send. It can contain letters, digits, hyphens and underscores.</param>
/// <param name="otherNames">Additional names that the service accepts, for callers that use an older contract.</param>
[AttributeUsage(AttributeTargets.Method)]
public sealed class MeshMethodAttribute(string name, params string[] otherNames) : Attribute
{
    /// <summary>The name that callers send.</summary>
    public string Name { get; } = name;

    /// <summary>Additional names that the service accepts.</summary>
    public IReadOnlyList<string> OtherNames { get; } = otherNames;
}
