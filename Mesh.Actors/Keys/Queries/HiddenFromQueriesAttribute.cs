namespace Mesh.Keys;

/// <summary>Keeps one member of a state type out of the results of queries, which callers over HTTP may see.</summary>
/// <param name="member">The JSON name of the member.</param>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class HiddenFromQueriesAttribute(string member) : Attribute
{
    public string Member => member;
}
