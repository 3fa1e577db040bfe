namespace Mesh.Storage;

/// <summary>
/// The methods that a send calls on one receiver, and their callers, such as <c>deposit,pay notify @anonymous</c>. A space separates the
/// entries, and a comma separates the names of one method. A caller is compared like a method. A stored format. Pure.
/// </summary>
internal static class InboxMethods
{
    /// <param name="methods">For each message, all names of its method.</param>
    /// <param name="callers">For each message, the identity of its caller; <see cref="Guid.Empty"/> for none.</param>
    public static string Format(IEnumerable<IEnumerable<string>> methods, IEnumerable<Guid> callers) => string.Join(
        ' ',
        methods.Select(names => string.Join(',', names)).Concat(callers.Select(id => id == Guid.Empty ? "@anonymous" : $"@{id:N}")).Distinct());

    /// <summary>Whether a send has a method or a caller that the first send with its ID lacked. Unknown methods count as equal.</summary>
    public static bool HasOtherMethod(string? sent, string? known) =>
        sent is not null && known is not null && sent != known
        && sent.Split(' ').Any(method => !method.Split(',').Intersect(known.Split(' ', ',')).Any());

    /// <summary>Returns <see cref="HasOtherMethod"/> as a condition in PostgreSQL.</summary>
    public static string HasOtherMethodSql(string sent, string known) =>
        $"{sent} <> {known} and exists (select from unnest(string_to_array({sent}, ' ')) as m(names) "
        + $"where not string_to_array(m.names, ',') && regexp_split_to_array({known}, '[ ,]'))";

    public static DatabaseException CreateRefusal(Exception? cause = null) =>
        new(DatabaseFault.Refused, "the receiver has already received this MessageId with another method or caller", cause) { IsIdReused = true };
}
