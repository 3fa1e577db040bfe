namespace Mesh.Identity;

/// <summary>A permission of a caller, such as <c>mesh.read</c> or <c>mesh.invoke:orders</c>.</summary>
/// <param name="Kind">One of the constants of this type.</param>
/// <param name="Target">The service, upstream or topic that it applies to, or <see cref="Any"/>; null for kinds without one.</param>
public readonly record struct AccessScope(string Kind, string? Target = null)
{
    /// <summary>Send requests to a service.</summary>
    public const string Invoke = "mesh.invoke";

    /// <summary>Forward requests to an upstream.</summary>
    public const string Forward = "mesh.forward";

    /// <summary>Listen to the events of a topic, whatever their key.</summary>
    public const string Listen = "mesh.listen";

    /// <summary>Change upstreams.</summary>
    public const string Admin = "mesh.admin";

    /// <summary>Read the state of a node.</summary>
    public const string Read = "mesh.read";

    /// <summary>Run the pbm commands that change nothing.</summary>
    public const string Viewer = "mesh.viewer";

    /// <summary>Run every pbm command.</summary>
    public const string Operator = "mesh.operator";

    /// <summary>The target that matches every service, upstream or topic.</summary>
    public const string Any = "*";

    /// <summary>The valid scopes without <see cref="Listen"/>; <see cref="Choices"/> has all.</summary>
    public const string Wanted =
        "mesh.invoke:SERVICE, mesh.forward:UPSTREAM (or * for all), mesh.admin, mesh.read, mesh.viewer or mesh.operator";

    /// <summary>The valid scopes, for error messages.</summary>
    public static string Choices =>
        "mesh.invoke:SERVICE, mesh.forward:UPSTREAM, mesh.listen:TOPIC (or * for all), mesh.admin, mesh.read, mesh.viewer or mesh.operator";

    /// <summary>Parses a scope; null when the text is not one.</summary>
    public static AccessScope? Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);

        var colon = text.IndexOf(':');
        var (kind, target) = colon < 0 ? (text, null) : (text[..colon], text[(colon + 1)..]);
        return kind switch
        {
            Invoke or Forward or Listen =>
                target is Any || (target is not null && NameRules.IsService(target)) ? new(kind, target) : null,
            Admin or Read or Viewer or Operator => target is null ? new(kind) : null,
            _ => null,
        };
    }

    /// <inheritdoc/>
    public override string ToString() => Target is null ? Kind : $"{Kind}:{Target}";
}
