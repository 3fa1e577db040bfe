using System.Security.Cryptography;
using System.Text;
using Mesh.Administration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Connections;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Background;
using Mesh.Gateway.Dashboard.Components;
using Mesh.Gateway.Dashboard.Forms;
using Mesh.Gateway.Dashboard.StoredState;
using Mesh.Gateway.Dashboard.Workflows;
using Mesh.Workflows;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Gateway.Dashboard.Hosting;

/// <summary>Builds the dashboard's application.</summary>
internal static class DashboardApp
{
    private const int MaxRetained = 8;
    private const long MaxMessageBytes = 32 * 1024;

    private static readonly TimeSpan RetentionPeriod = TimeSpan.FromSeconds(20);

    /// <summary>Builds the application without starting it.</summary>
    /// <param name="node">The node's services, which the application shares but does not dispose.</param>
    /// <param name="server">The server that passes requests to the application.</param>
    /// <param name="policies">The policies that grant roles without a token; null for none.</param>
    internal static WebApplication Build(IServiceProvider node, InnerServer server, DashboardPolicies? policies)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ApplicationName = "Mesh.Node" });
        var services = builder.Services;
        services.AddSingleton<IServer>(server);
        services.AddSingleton<IHostLifetime, SignalFreeLifetime>();
        ShareServices(services, node);
        AddBackgroundWork(services, node);
        services.AddSingleton<DashboardAccess>();
        services.AddSingleton<SignInLimits>();
        services.AddSingleton<CircuitGate>();
        if (policies is not null)
        {
            services.AddSingleton(policies);
            services.AddSingleton<PolicySignIn>();
        }

        AddPages(services);
        AddSessions(services, node.GetRequiredService<GatewayOptions>(), policies);
        services.RemoveAll<IHostedService>(); // the only one would create keys, and a file with them
        var app = builder.Build();
        Map(app);
        return app;
    }

    // Registered as instances, because the application disposes what a factory creates.
    private static void ShareServices(IServiceCollection services, IServiceProvider node)
    {
        services.AddSingleton<ILoggerFactory>(new DashboardLoggers(node.GetRequiredService<ILoggerFactory>()));
        services.AddSingleton(node.GetRequiredService<TimeProvider>());
        services.AddSingleton(node.GetRequiredService<IMeshState>());
        services.AddSingleton(node.GetService<IClusterSnapshotSource>() ?? new NoSnapshots());
        services.AddSingleton(node.GetRequiredService<GatewayOptions>());
        services.AddSingleton(node.GetRequiredService<GatewayAccess>());
        services.AddSingleton(node.GetRequiredService<TokenStore>());
        services.AddSingleton(node.GetRequiredService<Audit>());
        services.AddSingleton(node.GetRequiredService<StateBrowser>());
        if (node.GetService<INodeQueryClient>() is { } queryClient)
        {
            services.AddSingleton(queryClient);
        }

        if (node.GetService<IWorkflowOperations>() is { } workflows)
        {
            services.AddSingleton(workflows);
        }
    }

    private static void AddBackgroundWork(IServiceCollection services, IServiceProvider node)
    {
        var work = node.GetRequiredService<WorkServices>();
        services.AddSingleton(work);
        services.AddSingleton<ActionRuns>();
        if (work.Instances is { } instances)
        {
            services.AddSingleton(instances);
        }
    }

    private static void AddPages(IServiceCollection services)
    {
        services.AddRazorComponents().AddInteractiveServerComponents();
        services.Configure<CircuitOptions>(circuits =>
        {
            circuits.DisconnectedCircuitMaxRetained = MaxRetained;
            circuits.DisconnectedCircuitRetentionPeriod = RetentionPeriod;
            circuits.PersistedCircuitInMemoryMaxRetained = 0; // a page can always be loaded again
            circuits.MaxBufferedUnacknowledgedRenderBatches = 4;
        });
        services.Configure<HubOptions>(hub => hub.MaximumReceiveMessageSize = MaxMessageBytes);
    }

    private static void AddSessions(IServiceCollection services, GatewayOptions gateway, DashboardPolicies? policies)
    {
        // The keys of token sessions are in memory, so that a node keeps no secret in a file; users have to sign in again after a restart.
        // With the application's login, forms and live pages use the application's keys, so that every replica accepts them.
        var ownKeys = new EphemeralDataProtectionProvider();
        var sharedKeys = policies?.KeyRing?.CreateProtector("Mesh.Dashboard");
        var formCookieSuffix = sharedKeys is null
            ? $"{gateway.Port}"
            : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(policies!.ApplicationId ?? "")), 0, 4);
        services.AddSingleton((IDataProtectionProvider?)sharedKeys ?? ownKeys);
        services.AddAntiforgery(forms =>
        {
            forms.Cookie = Cookie(new CookieBuilder { Name = $"mesh-form-{formCookieSuffix}" });
            forms.SuppressXFrameOptionsHeader = true; // the content security policy covers it
        });
        services.AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme).AddCookie(cookies =>
        {
            cookies.Cookie = Cookie(new CookieBuilder { Name = $"{SignInPages.CookiePrefix}{gateway.Port}" });
            cookies.DataProtectionProvider = ownKeys;
            cookies.LoginPath = SignInPages.Path;
            cookies.ReturnUrlParameter = SignInPages.To;
            cookies.ExpireTimeSpan = DashboardAccess.SessionLifetime;
            cookies.SlidingExpiration = false;
            cookies.Events = new SessionEvents();
        });
        services.AddAuthorizationBuilder().SetFallbackPolicy(new AuthorizationPolicy([new ViewerRequirement()], []));
        services.AddSingleton<IAuthorizationHandler, ViewerRequirement.Handler>();
        services.AddCascadingAuthenticationState();
    }

    private static CookieBuilder Cookie(CookieBuilder cookie)
    {
        cookie.HttpOnly = true;
        cookie.IsEssential = true;
        cookie.SameSite = SameSiteMode.Lax; // a link from another site keeps the session, and only a form changes something
        cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
        return cookie;
    }

    private static void Map(WebApplication app)
    {
        app.UseExceptionHandler(new ExceptionHandlerOptions
        {
            CreateScopeForErrors = true, // a scope renders only one page
            ExceptionHandler = failed => PageHeaders.AddAsync(
                failed, context => OperatorPage.ShowErrorAsync(context, "The request has failed", PageErrors.Unexpected)),
        });
        app.Use(PageHeaders.AddAsync);
        app.UseRouting();
        app.UseAuthentication();
        app.UseAntiforgery(); // before authorization, whose refusal has the sign-in form, and forms get their tokens only after this step
        if (app.Services.GetService<PolicySignIn>() is { } signIn)
        {
            app.Use(signIn.PassAsync);
        }

        app.UseAuthorization();
        app.Use(app.Services.GetRequiredService<CircuitGate>().PassAsync);
        app.MapGet($"{Asset.Folder}{{name}}", Asset.AnswerAsync).AllowAnonymous();
        SignInPages.Map(app);
        DrainPages.Map(app);
        StatePages.Map(app);
        WorkflowPages.Map(app);
        WorkflowActions.Map(app);
        WorkPages.Map(app);
        JobPages.Map(app);
        ItemActions.Map(app);
        ControlActions.Map(app);
        app.MapRazorComponents<App>().AddInteractiveServerRenderMode(pages =>
        {
            pages.ContentSecurityFrameAncestorsPolicy = null; // PageHeaders sets it
            pages.DisableWebSocketCompression = true; // secrets would be compressed together with the input of others
        });
    }
}
