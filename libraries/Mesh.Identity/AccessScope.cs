namespace Mesh.Identity;

/// <summary>Represents a permission of a caller, such as <c>mesh.read</c> or <c>mesh.invoke:orders</c>.</summary>
/// <param name="Kind">The kind of permission, which is one of the constants of this type.</param>
/// <param name="Target">
/// The service, upstream or topic that the permission applies to, or <see cref="Any"/>. Null for kinds that have no target.
/// </param>
public readonly record struct AccessScope(string Kind, string? Target = null)
{
    /// <summary>The permission to send requests to a service.</summary>
    public const string Invoke = "mesh.invoke";

    /// <summary>The permission to forward requests to an upstream.</summary>
    public const string Forward = "mesh.forward";

    /// <summary>The permission to listen to the events of every key of a topic.</summary>
    public const string Listen = "mesh.listen";

    /// <summary>The permission to query the keys and the state of a service that allows it.</summary>
    public const string Query = "mesh.query";

    /// <summary>The permission to change upstreams.</summary>
    public const string Admin = "mesh.admin";

    /// <summary>The permission to read the state of a node.</summary>
    public const string Read = "mesh.read";

    /// <summary>The permission to run read-only <c>pbm</c> commands.</summary>
    public const string Viewer = "mesh.viewer";

    /// <summary>The permission to run every <c>pbm</c> command.</summary>
    public const string Operator = "mesh.operator";

    /// <summary>The target that matches every service, upstream or topic.</summary>
    public const string Any = "*";

    /// <summary>A text that lists the valid scopes except <see cref="Listen"/> and <see cref="Query"/>. For the complete list, use <see cref="Choices"/>.</summary>
    public const string Wanted =
        "mesh.invoke:SERVICE, mesh.forward:UPSTREAM (or * for all), mesh.admin, mesh.read, mesh.viewer or mesh.operator";

    /// <summary>Gets a text that lists all valid scopes, for use in error messages.</summary>
    public static string Choices =>
        "mesh.invoke:SERVICE, mesh.query:SERVICE, mesh.forward:UPSTREAM, mesh.listen:TOPIC (or * for all), "
        + "mesh.admin, mesh.read, mesh.viewer or mesh.operator";

    /// <summary>Parses a scope. Returns null if the text is not a valid scope.</summary>
    public static AccessScope? Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);

        var colon = text.IndexOf(':');
        var (kind, target) = colon < 0 ? (text, null) : (text[..colon], text[(colon + 1)..]);
        return kind switch
        {
            Invoke or Query or Forward or Listen =>
                target is Any || (target is not null && NameRules.IsService(target)) ? new(kind, target) : null,
            Admin or Read or Viewer or Operator => target is null ? new(kind) : null,
            _ => null,
        };
    }

    /// <inheritdoc/>
    public override string ToString() => Target is null ? Kind : $"{Kind}:{Target}";
}
