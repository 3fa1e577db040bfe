namespace Mesh;

/// <summary>Lets queries filter and order by a public property or field of a stored state type.</summary>
/// <remarks>
/// <para>
/// The member can be a string, a Boolean, an integer, a <see cref="decimal"/>, a <see cref="double"/>, an enum, a <see cref="Guid"/>, a
/// date or a time, or a nullable form of these. A computed property is allowed if it depends only on the state.
/// </para>
/// <para>If the service already has keys, Mesh builds the index in the background, and refuses queries that need it until then.</para>
/// <para>
/// Mesh indexes a key again after a version without the index, a rollback or an import has changed it. If the JSON form of an enum's
/// values changes, Mesh builds a new index by itself (event 2524).
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class IndexedAttribute : Attribute
{
    /// <summary>
    /// Increase this number if the same stored JSON now gives another value, for example after you change a computed property, a
    /// default value or a converter. Mesh then builds a new index.
    /// </summary>
    public int Version { get; set; }
}
