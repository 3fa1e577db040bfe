using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.StoredState;

/// <summary>The address of the page of one key.</summary>
internal sealed record KeyAddress(string Service, string Key)
{
    /// <summary>The collection whose entries are shown; null for the first collection.</summary>
    public string? Collection { get; init; }

    public EntryCursor Cursor { get; init; }

    public string Url => OperatorPaths.CreateUrl(
        OperatorPaths.Key,
        ("service", Service),
        ("key", Key),
        ("collection", Collection),
        ("direction", Cursor.IsDescending ? "descending" : null),
        (Cursor.IsBackward ? "before" : "after", Cursor.Entry));

    /// <summary>The corresponding <c>pbm</c> command, for the audit log.</summary>
    public string Command => Collection is null ? $"state show {Service} {Key}" : $"state entries {Service} {Key} {Collection}";

    public static KeyAddress Parse(IQueryCollection query)
    {
        return new(Find("service") ?? "", Find("key") ?? "")
        {
            Collection = Find("collection"),
            Cursor = new(Find("direction") == "descending", Find("before") ?? Find("after"), IsBackward: Find("before") is not null),
        };

        string? Find(string name) => query[name].FirstOrDefault();
    }
}
