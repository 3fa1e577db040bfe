namespace Mesh.Keys;

/// <summary>
/// Marks an indexed member that only Mesh reads. Queries cannot name the member, it does not count toward
/// <see cref="StateIndexes.MaxCount"/>, and a key whose value is null needs no row in the index.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SystemIndexAttribute : Attribute;
