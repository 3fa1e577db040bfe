using System.Net;
using Mesh.Administration;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Tests.Dashboard;

/// <summary>Who can see the dashboard of a gateway that requires a token, and who can make changes there.</summary>
public sealed class SignInTests
{
    [Fact]
    public async Task AStrangerIsSentToSignInAndComesBackToWhereTheyWere()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        using var sent = await gateway.Browser.GetAsync("/?service=echo&key=k");
        using var negotiation = await gateway.PostAsync("/_blazor/negotiate");
        using var entered = await gateway.SignInAsync(DashboardGateway.Reader, "/?service=echo&key=k");
        using var page = await gateway.Browser.GetAsync(entered.Headers.Location);

        Assert.Equal(HttpStatusCode.Redirect, sent.StatusCode);
        Assert.EndsWith("/sign-in?to=%2F%3Fservice%3Decho%26key%3Dk", sent.Headers.Location!.ToString(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, negotiation.StatusCode);
        Assert.Equal(HttpStatusCode.SeeOther, entered.StatusCode);
        Assert.Equal("/?service=echo&key=k", entered.Headers.Location!.ToString());
        var html = await page.Content.ReadAsStringAsync();
        Assert.Contains("All 3 nodes are healthy.", html, StringComparison.Ordinal);
        Assert.Contains("<span class=\"who\">reader</span>", html, StringComparison.Ordinal);
        Assert.DoesNotContain("drain?", html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ACookieFromBeforeARestartIsReplacedAndIsNoError()
    {
        using var log = new LogBuffer(1_000, TimeProvider.System);
        await using var before = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        await using var after = await DashboardGateway.StartAsync(DashboardGateway.Tokens, services => services.AddSingleton<ILoggerProvider>(log));
        using var first = await before.Browser.GetAsync("/sign-in");
        var old = first.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
        using var again = new HttpRequestMessage(HttpMethod.Get, "/sign-in") { Headers = { { "Cookie", old } } };

        using var second = await after.Browser.SendAsync(again);

        var renewed = second.Headers.GetValues("Set-Cookie").Single();
        Assert.Equal(old.Split('=')[0], renewed.Split('=')[0]);
        Assert.DoesNotContain(old, renewed, StringComparison.Ordinal);
        Assert.DoesNotContain(log.Last(1_000, LogFilter.None), line => line.Level >= LogLevel.Warning);
    }

    [Fact]
    public async Task TheCookieIsForThePageAlone()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        using var entered = await gateway.SignInAsync(DashboardGateway.Operator);
        var cookie = entered.Headers.GetValues("Set-Cookie").Single(one => one.StartsWith("mesh-dashboard-", StringComparison.Ordinal));
        using var api = await gateway.Browser.GetAsync("/v1/members");
        using var change = await gateway.PostAsync("/v1/services/echo/k");

        Assert.Contains("; httponly", cookie, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("; samesite=lax", cookie, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(DashboardGateway.Operator, cookie, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Unauthorized, api.StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, change.StatusCode);
    }

    [Theory]
    [InlineData("nonsense", "token is unknown")]
    [InlineData("", "token is unknown")]
    public async Task ATokenThatIsNobodysOpensNothing(string token, string said)
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        using var refused = await gateway.SignInAsync(token);

        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        Assert.False(refused.Headers.TryGetValues("Set-Cookie", out var cookies) && cookies.Any(one => one.StartsWith("mesh-dashboard-", StringComparison.Ordinal)));
        Assert.Contains(said, await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ATokenForSomethingElseSaysWhichScopeIsMissing()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        using var refused = await gateway.SignInAsync(DashboardGateway.Invoker);

        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        Assert.Contains("requires the scope mesh.read or mesh.operator", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://evil.example/")]
    [InlineData("//evil.example/")]
    [InlineData("/\\evil.example")]
    [InlineData("/v1/members")]
    public async Task SigningInLeadsNowhereElse(string to)
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        using var entered = await gateway.SignInAsync(DashboardGateway.Reader, to);

        Assert.Equal("/", entered.Headers.Location!.ToString());
    }

    [Fact]
    public async Task AnAddressThatNoHeaderCanHoldIsEscaped()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        using var entered = await gateway.SignInAsync(DashboardGateway.Reader, "/?service=echo&key=J\u00f6rg%2F1 a\nb");

        Assert.Equal("/?service=echo&key=J%C3%B6rg%2F1%20a%0Ab", entered.Headers.Location!.OriginalString);
    }

    [Theory]
    [InlineData("/sign-in")]
    [InlineData("/sign-out")]
    [InlineData("/drain")]
    public async Task AFormOfAnotherPageIsRefused(string action)
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        (await gateway.SignInAsync(DashboardGateway.Operator)).Dispose();
        using var refused = await gateway.PostAsync(action, ("token", DashboardGateway.Reader), ("node", "node2"), ("confirmed", "yes"));

        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Empty(gateway.Asked.Questions);
    }

    [Fact]
    public async Task SignIn_RepeatedWrongTokens_IsThrottled()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        for (var attempt = 0; attempt < 10; attempt++)
        {
            using var refused = await gateway.SignInAsync($"guess {attempt}");
            Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        }

        using var last = await gateway.SignInAsync(DashboardGateway.Reader, "/?key=k");
        Assert.Equal(HttpStatusCode.TooManyRequests, last.StatusCode);
        Assert.Equal("60", Assert.Single(last.Headers.GetValues("Retry-After")));
        Mentions.All(await last.Content.ReadAsStringAsync(), "value=\"/?key=k\"");
    }

    [Fact]
    public async Task AWithdrawnTokenEndsWhatCameByIt()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        (await gateway.SignInAsync(DashboardGateway.Reader)).Dispose();
        Assert.Equal(HttpStatusCode.OK, await StatusAsync());
        var others = TestOptions.Of(DashboardGateway.Tokens).Tokens.RemoveAll(token => token.Name == "reader");
        gateway.Services.GetRequiredService<TokenStore>().Replace(others);

        Assert.Equal(HttpStatusCode.Redirect, await StatusAsync());

        async Task<HttpStatusCode> StatusAsync()
        {
            using var page = await gateway.Browser.GetAsync("/");
            return page.StatusCode;
        }
    }

    [Fact]
    public async Task SignOut_SignedInUser_EndsTheSession()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        (await gateway.SignInAsync(DashboardGateway.Reader)).Dispose();
        using var left = await gateway.SubmitAsync("/", "/sign-out");
        using var page = await gateway.Browser.GetAsync("/");

        Assert.Equal("/sign-in", left.Headers.Location!.ToString());
        Assert.Equal(HttpStatusCode.Redirect, page.StatusCode);
    }

    [Theory]
    [InlineData("/sign-out")]
    [InlineData("/background/stop")]
    [InlineData("/background/control")]
    public async Task Get_OfAnAddressThatOnlyReceivesForms_LeadsToTheFirstPage(string path)
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);

        using var response = await gateway.Browser.GetAsync(path);

        Assert.Equal("/", response.Headers.Location?.ToString());
    }

    [Fact]
    public async Task SignOut_WithACopyOfTheCookie_EndsTheSessionOfTheCopyAndKeepsTheTarget()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        using var form = await gateway.Browser.GetAsync("/sign-in");
        using var entered = await gateway.SignInAsync(DashboardGateway.Operator);
        using var copy = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false }) { BaseAddress = gateway.Address };
        var cookies = new[] { form, entered }.SelectMany(response => response.Headers.GetValues("Set-Cookie")).Select(cookie => cookie.Split(';')[0]);
        copy.DefaultRequestHeaders.Add("Cookie", string.Join("; ", cookies));
        var question = await HtmlPage.GetAsync(copy, "/drain?node=node2");

        (await gateway.SubmitAsync("/", "/sign-out")).Dispose();
        var refused = await question.PressAsync(copy, "Drain node2");

        Assert.Equal(HttpStatusCode.Unauthorized, refused.Status);
        Assert.Equal(HttpStatusCode.Redirect, (await HtmlPage.GetAsync(copy, "/drain?node=node2")).Status);
        Assert.Empty(gateway.Asked.Questions);
        Mentions.All(refused.Error!, "session has ended", "nothing was changed");
        Assert.Equal("/drain?node=node2", (await refused.PressAsync(copy, "Sign in", ("token", DashboardGateway.Operator))).Url);
    }

    [Fact]
    public async Task SignOut_ThroughANodeThatDoesNotKnowTheSession_DeletesTheCookieAndSaysSo()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        await using var other = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        (await gateway.SignInAsync(DashboardGateway.Operator)).Dispose();
        var (url, html) = (new Uri(other.Address, "/sign-out").AbsoluteUri, (await HtmlPage.GetAsync(gateway.Browser, "/")).Html);

        var page = await HtmlPage.PostAsync(gateway.Browser, url, [("__RequestVerificationToken", DashboardGateway.TokenIn(html))]);

        Assert.Equal(HttpStatusCode.Redirect, (await HtmlPage.GetAsync(gateway.Browser, "/")).Status);
        Mentions.All(page.Error!, "this node does not know the session");
    }

    [Fact]
    public async Task Form_FromAnEarlierSession_LeadsBackToItsPage()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        var signIn = await HtmlPage.GetAsync(gateway.Browser, "/sign-in?to=/background");
        (await gateway.SignInAsync(DashboardGateway.Operator)).Dispose();
        var question = await HtmlPage.GetAsync(gateway.Browser, "/drain?node=node2");
        (await gateway.SubmitAsync("/", "/sign-out")).Dispose();
        (await gateway.SignInAsync(DashboardGateway.Operator)).Dispose();

        var refused = await question.PressAsync(gateway.Browser, "Drain node2");
        var signInAgain = await signIn.PressAsync(gateway.Browser, "Sign in", ("token", DashboardGateway.Operator));

        Assert.Equal(("form-expired", "/drain?node=node2"), (refused.ErrorCode, refused.FindLink("Open the page of the form again")));
        Assert.Equal("/background", (await signInAgain.PressAsync(gateway.Browser, "Sign in", ("token", DashboardGateway.Operator))).Url);
        Assert.Empty(gateway.Asked.Questions);
    }

    [Fact]
    public async Task SignIn_AReaderFollowsTheAdvice_GetsTheFormAndReturnsAsAnOperator()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        (await gateway.SignInAsync(DashboardGateway.Reader)).Dispose();

        var form = await (await HtmlPage.GetAsync(gateway.Browser, "/drain?node=node2")).FollowAsync(gateway.Browser, "Sign in as an operator");

        Mentions.All((await form.PressAsync(gateway.Browser, "Sign in", ("token", DashboardGateway.Operator))).Text, "Drain node2?");
    }

    [Fact]
    public async Task Page_ThatFailsUnexpectedly_HasAWayOn()
    {
        await using var gateway = await DashboardGateway.StartAsync(
            configure: services => services.AddSingleton<IMeshState>(new FakeMeshState { OnExplain = (_, _) => throw new InvalidOperationException("secret") }));

        var page = await HtmlPage.GetAsync(gateway.Browser, "/?service=echo&key=k");

        Assert.Equal((HttpStatusCode.InternalServerError, "unexpected", "./"), (page.Status, page.ErrorCode, page.FindLink("Dashboard")));
        Assert.DoesNotContain("secret", page.Html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AnOperatorDrainsANodeWhenThatIsMeant()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        (await gateway.SignInAsync(DashboardGateway.Operator)).Dispose();
        var question = await HtmlPage.GetAsync(gateway.Browser, "/drain?node=node2");
        Mentions.All(question.Text, "Drain node2?");
        Assert.Empty(gateway.Asked.Questions);

        await question.PressAsync(gateway.Browser, "Drain node2");
        var again = await question.PressAsync(gateway.Browser, "Drain node2");

        Mentions.All(again.Text, "node2 is draining. In progress: 2 requests.");
        var (node, kind, said) = Assert.Single(gateway.Asked.Questions);
        Assert.Equal(("node2", "drain-1"), (node, kind));
        Assert.Contains("ops at 127.0.0.1, through the dashboard of node1", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drain_ByAReadOnlyUser_IsForbidden()
    {
        await using var gateway = await DashboardGateway.StartAsync(DashboardGateway.Tokens);
        (await gateway.SignInAsync(DashboardGateway.Reader)).Dispose();
        using var refused = await gateway.SubmitAsync("/", "/drain", ("node", "node2"), ("confirmed", "yes"));

        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
        Assert.Empty(gateway.Asked.Questions);
    }

    [Fact]
    public async Task AnOpenGatewayOnlyShowsAndSaysWhichCommandDoesTheRest()
    {
        await using var gateway = await DashboardGateway.StartAsync();
        var html = await gateway.Browser.GetStringAsync("/");
        using var signIn = await gateway.Browser.GetAsync("/sign-in");
        using var drain = await gateway.PostAsync("/drain", ("node", "node2"), ("confirmed", "yes"));

        Assert.Contains("<code>pbm mesh drain NODE</code>", html, StringComparison.Ordinal);
        Assert.Equal("/", signIn.Headers.Location!.ToString());
        Assert.Equal(HttpStatusCode.BadRequest, drain.StatusCode);
        Assert.Empty(gateway.Asked.Questions);
    }
}
