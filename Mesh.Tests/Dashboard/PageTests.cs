using System.Security.Claims;
using Bunit;
using Bunit.TestDoubles;
using Mesh.Administration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Components;
using Mesh.Gateway.Dashboard.Forms;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Dashboard;

/// <summary>The page as a connected browser gets it, rendered from sample snapshots.</summary>
public sealed class PageTests : BunitContext
{
    private const string Payload = "\"><img src=x onerror=alert(1)><script>alert(2)</script>";

    static PageTests() => DefaultWaitTimeout = TimeSpan.FromSeconds(30);

    private readonly SampleSnapshotSource _source = new(SampleSnapshots.Of(3));

    public PageTests()
    {
        var clock = new FakeTimeProvider(SampleSnapshots.Noon);
        var tokens = new TokenStore([]);
        Services.AddSingleton<TimeProvider>(clock);
        Services.AddSingleton(new WorkServices(new ServiceCollection().BuildServiceProvider()));
        Services.AddSingleton<IClusterSnapshotSource>(_source);
        Services.AddSingleton<IMeshState>(new SampleState(() => _source.Latest));
        Services.AddSingleton(new DashboardAccess(new GatewayAccess(TestGateway.Options(), tokens), tokens, clock));
        this.AddAuthorization();
    }

    [Fact]
    [Fast]
    public void TheRingOfThreeNodesShowsTheirShares()
    {
        var page = Render<Home>();

        Assert.Equal(3, page.FindAll(".ring a.arc").Count);
        Assert.Equal(["34.8 %", "33.4 %", "31.7 %"], page.FindAll(".ring .label-share").Select(share => share.TextContent));
        Assert.Contains("node1 has the largest share, 34.8 %", page.Find(".ring desc").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void ASuspectIsToldInWordsByAShapeAndByAPattern()
    {
        var page = Render<Home>();
        _source.Publish(SampleSnapshots.Of(3, number: 2).Killed("node3"));

        page.WaitForAssertion(() => Assert.Equal(
            "node3 is suspect: node1 and node2 lost their connections to it.", page.Find("h1").TextContent));
        var first = page.Find(".members tbody tr");
        Assert.Equal("node3", first.QuerySelector("th a")!.TextContent);
        Assert.Contains("▲ suspect", first.QuerySelector(".state")!.TextContent, StringComparison.Ordinal);
        Assert.Equal("url(#p-stripes)", Assert.Single(page.FindAll(".arc-pattern")).GetAttribute("fill"));
        Assert.Equal("polite", page.Find("h1").GetAttribute("aria-live"));
    }

    [Fact]
    public void EachPictureIsNews()
    {
        var page = Render<Home>();
        _source.Publish(SampleSnapshots.Of(3, number: 2));

        page.WaitForAssertion(() => Assert.Equal("2", page.Find("#picture").GetAttribute("data-number")));
    }

    [Fact]
    public void AChangeOfTheRingIsHighlighted()
    {
        var page = Render<Home>();
        Assert.Empty(page.FindAll(".moved"));
        _source.Publish(SampleSnapshots.Of(4, number: 2));

        page.WaitForAssertion(() => Assert.Single(page.FindAll(".moved")));
    }

    [Fact]
    public void AQuestionInTheAddressIsAnswered()
    {
        var page = At("/?service=sessions&key=customer-42");

        Mentions.All(page.Find("#key-answer").TextContent, "customer-42", "goes to node1", "owner is healthy");
        Assert.Single(page.FindAll(".key-mark"));
        Assert.Equal("customer-42", page.Find("#key").GetAttribute("value"));
    }

    [Fact]
    public void AQuestionIsAnsweredWithoutLoadingThePageAnewAndCanBePassedOn()
    {
        var page = Render<Home>();
        page.Find("#key").Input("a b&c");
        page.Find(".key form").Submit();

        Assert.EndsWith("/?service=echo&key=a%20b%26c", Services.GetRequiredService<NavigationManager>().Uri, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/?key=", "key is empty", "1 to 1,024 bytes")]
    [InlineData("/?service=nothing&key=k", "No member offers", "\"nothing\"", ": echo, sessions.")]
    public void AQuestionThatCantBeAnsweredSaysWhy(string address, params string[] why) =>
        Mentions.All(At(address).Find("#key-answer").TextContent, why);

    [Fact]
    public void ALongKeyIsRefusedInTheWordsOfTheApi() => Assert.Contains(
        "The key has 1025 bytes. A key must be 1 to 1,024 bytes of UTF-8.",
        At($"/?key={new string('k', 1025)}").Find("#key-answer").TextContent, StringComparison.Ordinal);

    [Fact]
    public void WhatIfTellsWhatWouldMove()
    {
        var page = At("/?service=echo&plan=remove&target=node3");

        Assert.Contains("Without node3, 31.7 % of all keys get a new owner", page.Find(".plan .answer").TextContent, StringComparison.Ordinal);
        Assert.Equal(2, page.FindAll(".plan .ring .arc").Count);
    }

    [Fact]
    public void TextsFromOutsideAreOnlyTexts()
    {
        var picture = SampleSnapshots.Of(3, number: 2);
        picture = picture.With(node => node with { AppVersion = Payload, Why = Payload, State = NodeCondition.NoLease }) with
        {
            Services = [picture.Services[0] with { Name = Payload, Policy = Payload }],
            Happenings = [new(1, SampleSnapshots.Noon, NodeEventKind.Alarm, Payload, [Payload], Payload)],
            Alarms = [new("x", Payload, [], Payload)],
        };
        _source.Publish(picture);
        var page = At($"/?service={Uri.EscapeDataString(Payload)}&key={Uri.EscapeDataString(Payload)}&find={Uri.EscapeDataString(Payload)}"
            + $"&plan=add&target={Uri.EscapeDataString(Payload)}&weight={Uri.EscapeDataString(Payload)}&order={Uri.EscapeDataString(Payload)}");

        Assert.Empty(page.FindAll("img, script, [onerror]"));
        Assert.Contains(Payload, page.Find("main").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void TwoHundredNodesAreAPageThatCanBeSent()
    {
        _source.Publish(SampleSnapshots.Of(200, number: 2).Killed("node141"));
        var page = Render<Home>();

        Assert.Equal(200, page.FindAll(".members tbody tr").Count);
        Assert.Equal("node141", page.Find(".members tbody tr th a").TextContent);
        Assert.InRange(page.Markup.Length, 100_000, 600_000);
        Assert.InRange(page.FindAll(".ring a.arc").Count(arc => arc.GetAttribute("tabindex") == "0"), 1, 12);
    }

    [Fact]
    public void MembersCanBeFoundAndOrdered()
    {
        _source.Publish(SampleSnapshots.Of(30, number: 2));
        var page = At("/?find=NODE2&order=rate");

        var rates = page.FindAll(".members td[data-label='Requests/s']").Select(cell => int.Parse(cell.TextContent, System.Globalization.CultureInfo.InvariantCulture)).ToArray();
        Assert.Equal(11, rates.Length);
        Assert.Equal(rates.OrderDescending(), rates);
        Assert.Equal("descending", page.Find(".members th[aria-sort]").GetAttribute("aria-sort"));
    }

    [Fact]
    public void KeyLookup_WhileTheBusiestServiceChanges_KeepsTheTypedKey()
    {
        var page = Render<Home>();
        page.Find("#key").Input("half a ke");
        var next = SampleSnapshots.Of(3, number: 2);

        _source.Publish(next with { Services = [.. next.Services.Select(service => service with { Run = service.Name == "sessions" ? 1e6 : 0 })] });

        page.WaitForAssertion(() => Assert.Equal("sessions", page.Find(".ring-panel [aria-current]").TextContent));
        Assert.Equal("half a ke", page.Find("#key").GetAttribute("value"));
    }

    [Fact]
    public void Page_Disposed_StopsWatching()
    {
        var page = Render<Home>();
        page.WaitForAssertion(() => Assert.Equal(1, _source.Watchers));
        page.Instance.Dispose();

        page.WaitForAssertion(() => Assert.Equal(0, _source.Watchers));
    }

    [Fact]
    public async Task Page_GrantOfAPolicyExpires_ReloadsTheSameAddress()
    {
        var authentication = new ServerAuthenticationStateProvider();
        Services.AddSingleton<AuthenticationStateProvider>(authentication);
        var user = Services.GetRequiredService<DashboardAccess>().CreateApplicationUser(new PolicyDecision(
            new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build(),
            PolicyAuthorizationResult.Success(),
            new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, "anna")], "test")),
            "mesh.read"));
        authentication.SetAuthenticationState(Task.FromResult(new AuthenticationState(user!)));
        var page = At("/?service=echo");
        Assert.Equal("anna", page.Find(".who").TextContent);
        var navigation = (BunitNavigationManager)Services.GetRequiredService<NavigationManager>();
        var navigated = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        navigation.LocationChanged += (_, change) => navigated.TrySetResult(change.Location);

        ((FakeTimeProvider)Services.GetRequiredService<TimeProvider>()).Advance(DashboardAccess.GrantLifetime);
        _source.Publish(SampleSnapshots.Of(3, number: 2));

        Assert.EndsWith("/?service=echo", await navigated.Task.WaitAsync(DefaultWaitTimeout), StringComparison.Ordinal);
        Assert.Contains(navigation.History, entry => entry.Options.ForceLoad);
    }

    private IRenderedComponent<Home> At(string address)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo(address);
        return Render<Home>();
    }
}
