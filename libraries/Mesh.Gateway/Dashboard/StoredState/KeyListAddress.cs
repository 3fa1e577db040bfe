using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.StoredState;

/// <summary>The address of a page of keys. Absent parts are null.</summary>
internal sealed record KeyListAddress(string? Service)
{
    public string? Prefix { get; init; }

    /// <summary>The conditions, in the syntax of <c>pbm state list --where</c>.</summary>
    public string? Where { get; init; }

    public string? OrderBy { get; init; }

    public bool IsDescending { get; init; }

    /// <summary>The continuation token of the previous page.</summary>
    public string? After { get; init; }

    public string Url => OperatorPaths.CreateUrl(
        OperatorPaths.KeyList,
        ("service", Service),
        ("prefix", Prefix),
        ("where", Where),
        ("order", OrderBy),
        ("direction", IsDescending ? "descending" : null),
        ("after", After));

    /// <summary>The corresponding <c>pbm</c> command, for the audit log.</summary>
    public string Command => $"state list {Service}".TrimEnd()
        + (Prefix is null ? "" : $" --prefix {Prefix}")
        + (Where is null ? "" : $" --where {Where}")
        + (OrderBy is null ? "" : $" --order-by {OrderBy}")
        + (IsDescending ? " --descending" : "")
        + (After is null ? "" : $" --after {After}");

    public static KeyListAddress Parse(IQueryCollection query)
    {
        return new(Find("service"))
        {
            Prefix = Find("prefix"),
            Where = Find("where"),
            OrderBy = Find("order"),
            IsDescending = Find("direction") == "descending",
            After = Find("after"),
        };

        // A form also sends its empty fields.
        string? Find(string name) => query[name] is [{ Length: > 0 } value, ..] ? value : null;
    }
}
