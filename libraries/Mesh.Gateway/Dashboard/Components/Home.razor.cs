using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Background;
using Mesh.Gateway.Dashboard.Forms;
using Mesh.Gateway.Dashboard.Hosting;
using Mesh.Gateway.Dashboard.Views;
using Mesh.Membership;
using Mesh.Workflows;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;

namespace Mesh.Gateway.Dashboard.Components;

/// <summary>The main page: a single snapshot when it is sent, then live updates where scripts are available.</summary>
public sealed partial class Home : ComponentBase, IDisposable
{
    private readonly CancellationTokenSource _lifetime = new();
    private readonly RingMemory _memory = new();
    private ClusterSnapshot? _snapshot;
    private WorkAlert? _work;
    private KeyAnswer? _answer;
    private PlanAnswer? _plan;
    private (PageQuery Query, ulong Digest)? _planned;

    /// <summary>See <see cref="PageQuery.Service"/>.</summary>
    [SupplyParameterFromQuery(Name = "service")]
    public string? Service { get; set; }

    /// <summary>See <see cref="PageQuery.Key"/>.</summary>
    [SupplyParameterFromQuery(Name = "key")]
    public string? Key { get; set; }

    /// <summary>See <see cref="PageQuery.Node"/>.</summary>
    [SupplyParameterFromQuery(Name = "node")]
    public string? Node { get; set; }

    /// <summary>See <see cref="PageQuery.Order"/>.</summary>
    [SupplyParameterFromQuery(Name = "order")]
    public string? Order { get; set; }

    /// <summary>See <see cref="PageQuery.Find"/>.</summary>
    [SupplyParameterFromQuery(Name = "find")]
    public string? Find { get; set; }

    /// <summary>See <see cref="PageQuery.Plan"/>.</summary>
    [SupplyParameterFromQuery(Name = "plan")]
    public string? Plan { get; set; }

    /// <summary>See <see cref="PageQuery.Target"/>.</summary>
    [SupplyParameterFromQuery(Name = "target")]
    public string? Target { get; set; }

    /// <summary>See <see cref="PageQuery.Weight"/>.</summary>
    [SupplyParameterFromQuery(Name = "weight")]
    public string? Weight { get; set; }

    private PageQuery Query { get; set; } = new();

    private PageModel? Model { get; set; }

    private Viewer Who { get; set; } = Viewer.Unauthenticated;

    private ImmutableArray<string> BrowsableServices => Who.MayReadStoredData ? StateBrowser.GetStoredServices(State.View) : [];

    private bool ShowsWorkflows => Who.MayReadStoredData && Services.GetService<IWorkflowOperations>() is not null;

    [Inject]
    private IServiceProvider Services { get; set; } = null!;

    [Inject]
    private IClusterSnapshotSource Snapshots { get; set; } = null!;

    [Inject]
    private IMeshState State { get; set; } = null!;

    [Inject]
    private WorkServices Work { get; set; } = null!;

    [Inject]
    private DashboardAccess Access { get; set; } = null!;

    [Inject]
    private AuthenticationStateProvider Authentication { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    /// <inheritdoc/>
    public void Dispose()
    {
        _lifetime.Cancel();
        _lifetime.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task OnInitializedAsync()
    {
        await AuthorizeAsync();
        if (Who.MayLook)
        {
            // A live page would be empty while it waits. It gets the count with a later snapshot.
            if (Work.FindBackground() is not null && !RendererInfo.IsInteractive)
            {
                await Work.Counts.Overview.GetAsync(_lifetime.Token);
            }

            _snapshot = await FirstSnapshot.OfAsync(Snapshots, Clock, _lifetime.Token);
        }
    }

    /// <inheritdoc/>
    protected override void OnParametersSet()
    {
        Query = new()
        {
            Service = Service,
            Key = Key,
            Node = Node,
            Order = Order,
            Find = Find,
            Plan = Plan,
            Target = Target,
            Weight = Weight,
        };
        Compose();
    }

    /// <inheritdoc/>
    protected override void OnAfterRender(bool firstRender)
    {
        if (firstRender && Who.MayLook) // never while prerendering, which ends with the response
        {
            _ = InvokeAsync(WatchAsync);
        }
    }

    private async Task WatchAsync()
    {
        try
        {
            await foreach (var snapshot in Snapshots.WatchAsync(_lifetime.Token))
            {
                _snapshot = snapshot;
                var wasApplicationUser = Who.IsApplicationUser;
                await AuthorizeAsync();
                if (Who.MayLook || !wasApplicationUser) // the application's user is usually still signed in
                {
                    Compose();
                    StateHasChanged();
                }

                if (!Who.MayLook)
                {
                    Navigation.Refresh(forceReload: true); // the new request is authorized again, and a sign-in returns to this address
                    return;
                }
            }
        }
        catch (Exception end) when (end is OperationCanceledException or ObjectDisposedException)
        {
            // the page was closed
        }
    }

    /// <summary>Repeated for each snapshot, because the token may have been revoked since.</summary>
    [SuppressMessage("Usage", "BL0013", Justification = "The page reads the state again for each snapshot.")]
    private async Task AuthorizeAsync() => Who = Access.Of((await Authentication.GetAuthenticationStateAsync()).User);

    private void Compose()
    {
        if (_snapshot is not { } snapshot || !Who.MayLook)
        {
            (Model, _answer, _plan) = (null, null, null);
            return;
        }

        _memory.Update(snapshot);
        _work = Work.FindBackground() is null ? null : WorkAlert.Create(Work.Counts.Overview.Peek());
        Model = PageModel.Of(snapshot, Query, _memory);
        Model = _work?.AddTo(Model) ?? Model;
        _answer = Query.Key is { } key ? KeyAnswer.Of(State, string.IsNullOrEmpty(Query.Service) ? Model.Service : Query.Service, key) : null;
        UpdatePlan(PageModel.ServiceOf(snapshot, Query.Service)?.Ring ?? Ring.Empty);
    }

    /// <summary>Building a ring of many nodes takes a while, so the plan is only computed when the query or the ring has changed.</summary>
    private void UpdatePlan(Ring ring)
    {
        if (Query.Plan is null || Query.Target is null || ring.Members.IsEmpty)
        {
            (_plan, _planned) = (null, null);
        }
        else if (_planned != (Query, ring.Digest))
        {
            _plan = PlanAnswer.Of(Model!.Service, ring, Query.Plan, Query.Target, Query.Weight);
            _planned = (Query, ring.Digest);
        }
    }

    private void Go(PageQuery query) => Navigation.NavigateTo(query.Url);
}
