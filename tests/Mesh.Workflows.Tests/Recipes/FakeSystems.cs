using System.Collections.Concurrent;
using System.Net;

namespace Mesh.Workflows.Tests.Recipes;

/// <summary>The other systems that the manual's recipes call. A call is recorded even if it fails.</summary>
internal sealed class FakeSystems : ICarrier, IMailer, ISupplier, IReportSender
{
    public ConcurrentQueue<(string What, string Key)> Calls { get; } = new();

    /// <summary>Returns the exception for a call, whose number starts at 1; null if the call succeeds.</summary>
    public Func<int, Exception?> Failure { get; set; } = _ => null;

    public async Task<Parcel> ShipAsync(Order order, string idempotencyKey, CancellationToken cancellationToken)
    {
        await CallAsync(order.Sku, idempotencyKey);
        return new(order.Sku);
    }

    public Task SendAsync(Mail mail, string idempotencyKey, CancellationToken cancellationToken) => CallAsync(mail.To, idempotencyKey);

    public Task SendAsync(DateTimeOffset until, string idempotencyKey, CancellationToken cancellation) =>
        CallAsync($"{until:u}", idempotencyKey);

    public Task ImportPageAsync(string tenant, int page, CancellationToken cancellationToken) => CallAsync($"{page}", tenant);

    /// <summary>Returns a client whose first request gets the status 503. It uses no network.</summary>
    public HttpClient CreateClient() => new(new Handler(this)) { BaseAddress = new("http://localhost/") };

    private Task CallAsync(string what, string key)
    {
        Calls.Enqueue((what, key));
        return Failure(Calls.Count) is { } exception ? Task.FromException(exception) : Task.CompletedTask;
    }

    private sealed class Handler(FakeSystems systems) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var body = await request.Content!.ReadAsStringAsync(cancellationToken);
            await systems.CallAsync(body, request.Headers.GetValues("Idempotency-Key").Single());
            return new(systems.Calls.Count == 1 ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK);
        }
    }
}
