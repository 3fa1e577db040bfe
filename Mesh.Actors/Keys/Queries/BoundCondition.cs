using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>A condition as a range of index values. The ranges do not have the id of their index yet.</summary>
/// <param name="Member">The member.</param>
/// <param name="Range">The values that match.</param>
/// <param name="Identity">What must stay the same between the pages of a query.</param>
internal sealed record BoundCondition(IndexedMember Member, IndexRange Range, string Identity)
{
    /// <summary>
    /// The ranges for stored local times; null unless the condition has a <see cref="DateTime"/> from a caller outside UTC.
    /// </summary>
    public LocalTimeRanges? LocalTime { get; init; }
}

/// <summary>
/// The ranges of a condition for stored local times. An index stores a local <see cref="DateTime"/> in UTC, and any other kind unchanged.
/// The range of a condition therefore depends on the kind of the stored values, but only for values that are within the time zone's offset
/// of the condition's value.
/// </summary>
/// <param name="Range">The values that match if the stored values are local times.</param>
/// <param name="Ambiguous">The values for which the kind matters.</param>
internal sealed record LocalTimeRanges(IndexRange Range, IndexRange Ambiguous);
