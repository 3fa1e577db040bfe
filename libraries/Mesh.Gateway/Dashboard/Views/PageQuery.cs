using System.Text;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>The query of the page's address: the same address shows the same page to everybody. Absent parts are null.</summary>
public sealed record PageQuery
{
    /// <summary>The service whose ring is shown, and whose keys are explained.</summary>
    public string? Service { get; init; }

    /// <summary>The key to explain.</summary>
    public string? Key { get; init; }

    /// <summary>The highlighted node.</summary>
    public string? Node { get; init; }

    /// <summary>The order of the members.</summary>
    public string? Order { get; init; }

    /// <summary>The text that the names of the shown members contain.</summary>
    public string? Find { get; init; }

    /// <summary>The planned change: one of <see cref="PlanAnswer.Actions"/>.</summary>
    public string? Plan { get; init; }

    /// <summary>The node to change.</summary>
    public string? Target { get; init; }

    /// <summary>Its new weight.</summary>
    public string? Weight { get; init; }

    /// <summary>The parts that are present, by their names in the address.</summary>
    internal IEnumerable<(string Name, string Value)> Parts =>
        new (string Name, string? Value)[]
            {
                ("service", Service), ("key", Key), ("node", Node), ("order", Order), ("find", Find),
                ("plan", Plan), ("target", Target), ("weight", Weight),
            }
            .Where(part => !string.IsNullOrEmpty(part.Value) || part is ("key" or "target", "")) // an empty question gets a message
            .Select(part => (part.Name, part.Value!));

    /// <summary>The address, from the dashboard's own root.</summary>
    internal string Url
    {
        get
        {
            var text = new StringBuilder("./");
            foreach (var (name, value) in Parts)
            {
                text.Append(text.Length == 2 ? '?' : '&').Append(name).Append('=').Append(Uri.EscapeDataString(value));
            }

            return text.ToString();
        }
    }
}
