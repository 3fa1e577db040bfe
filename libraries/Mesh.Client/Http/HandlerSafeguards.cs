using System.Net;
using System.Reflection;
using Microsoft.Extensions.Http;

namespace Mesh.Client;

/// <summary>Keeps the guarantees of the client when the application configures the handlers of its <see cref="HttpClient"/>.</summary>
internal static class HandlerSafeguards
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    /// <summary><see cref="HttpClientHandler"/> has no connect timeout, but wraps a handler that has one. Null on other platforms.</summary>
    private static readonly FieldInfo? WrappedHandler = Array.Find(
        typeof(HttpClientHandler).GetFields(BindingFlags.Instance | BindingFlags.NonPublic),
        candidate => candidate.FieldType == typeof(SocketsHttpHandler));

    /// <summary>
    /// Removes the handlers of Microsoft.Extensions.Http.Resilience and of Microsoft.Extensions.Http.Polly. They retry a gateway that is
    /// down, and their circuit breaker stops the calls to all gateways. They are found by name, because the client references neither.
    /// </summary>
    public static void RemoveResilienceHandlers(IList<DelegatingHandler> handlers)
    {
        foreach (var handler in handlers.Where(handler => handler.GetType().Name is "ResilienceHandler" or "PolicyHttpMessageHandler").ToArray())
        {
            handlers.Remove(handler);
        }
    }

    /// <summary>Must run after all configuration of the application.</summary>
    public static void Apply(HttpMessageHandlerBuilder builder)
    {
        builder.AdditionalHandlers.Add(new RepeatGuard());
        var primary = builder.PrimaryHandler;
        while (primary is DelegatingHandler { InnerHandler: { } inner })
        {
            primary = inner;
        }

        try
        {
            Configure(primary, builder.AdditionalHandlers);
        }
        catch (Exception exception) when (exception is InvalidOperationException or PlatformNotSupportedException)
        {
            // The handler is already in use, or its platform lacks a setting. GatewayCall still detects a redirect that loses arguments.
        }
    }

    /// <summary>A redirect would turn a POST into a GET without arguments.</summary>
    private static void Configure(HttpMessageHandler primary, IList<DelegatingHandler> handlers)
    {
        if (primary is HttpClientHandler wrapper)
        {
            wrapper.AllowAutoRedirect = false;
            if (wrapper.UseCookies && !HasOwnCookies(wrapper.CookieContainer))
            {
                wrapper.UseCookies = false;
                handlers.Add(new ApplicationCookies(wrapper.CookieContainer));
            }

            LimitConnectTime(WrappedHandler?.GetValue(wrapper) as SocketsHttpHandler);
        }
        else if (primary is SocketsHttpHandler sockets)
        {
            sockets.AllowAutoRedirect = false;
            if (sockets.UseCookies && !HasOwnCookies(sockets.CookieContainer))
            {
                sockets.UseCookies = false;
                handlers.Add(new ApplicationCookies(sockets.CookieContainer));
            }

            LimitConnectTime(sockets);
        }
    }

    /// <summary>All callers share the handler, so a cookie from one caller's response would be sent with the calls of all others.</summary>
    private static bool HasOwnCookies(CookieContainer cookies) => cookies.Count > 0;

    private static void LimitConnectTime(SocketsHttpHandler? sockets)
    {
        if (sockets is not null && sockets.ConnectTimeout == Timeout.InfiniteTimeSpan)
        {
            sockets.ConnectTimeout = ConnectTimeout;
        }
    }
}
