using System.Collections.Immutable;
using Mesh.Gateway.Dashboard.Views;
using Microsoft.AspNetCore.Components;

namespace Mesh.Gateway.Dashboard.Components;

/// <summary>
/// A form that asks where a key is routed to. The question is part of the page's address, which can be shared and works without a script.
/// </summary>
public sealed partial class KeyForm : ComponentBase
{
    private const int MaxShown = 80;

    private string? _service;
    private string? _key;
    private (string?, string?) _asked;

    /// <summary>The services to choose from.</summary>
    [Parameter, EditorRequired]
    public required ImmutableArray<string> Services { get; set; }

    /// <summary>The chosen service.</summary>
    [Parameter, EditorRequired]
    public required string Service { get; set; }

    /// <summary>The query of the page's address.</summary>
    [Parameter, EditorRequired]
    public required PageQuery Query { get; set; }

    /// <summary>The answer; null without a question.</summary>
    [Parameter]
    public KeyAnswer? Answer { get; set; }

    /// <summary>The node that serves the page.</summary>
    [Parameter, EditorRequired]
    public required string Node { get; set; }

    /// <summary>Opens another address of the page.</summary>
    [Parameter]
    public EventCallback<PageQuery> Go { get; set; }

    /// <inheritdoc/>
    protected override void OnParametersSet()
    {
        // Only a new address replaces the input. The default service changes with the traffic.
        if (string.IsNullOrEmpty(_service) || _asked != (Query.Service, Query.Key))
        {
            _asked = (Query.Service, Query.Key);
            (_service, _key) = (Service.Length > 0 ? Service : Services.FirstOrDefault(), Query.Key);
        }
    }

    private static string Shown(string key) => key.Length <= MaxShown ? key : $"{key[..MaxShown]}…";

    private Task AskAsync() => Go.InvokeAsync(Query with { Service = _service, Key = _key ?? "" });
}
