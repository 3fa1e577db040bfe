using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.TypedServices;

namespace Mesh.Gateway.Dashboard.StoredState;

/// <summary>The pages that show stored state: the keys of a service, and one key.</summary>
internal static class StatePages
{
    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(OperatorPaths.KeyList, ShowKeyListAsync);
        app.MapGet(OperatorPaths.Key, ShowKeyAsync);
    }

    private static Task ShowKeyListAsync(HttpContext context)
    {
        var browser = context.RequestServices.GetRequiredService<StateBrowser>();
        var services = StateBrowser.GetStoredServices(context.RequestServices.GetRequiredService<IMeshState>().View);
        var address = KeyListAddress.Parse(context.Request.Query);
        var model = new KeyListModel(address with { Service = address.Service ?? services.FirstOrDefault() }, services);
        return OperatorPage.ShowAsync<KeyListPage>(context, model.Address.Command, token => ReadKeyListAsync(browser, model, token));
    }

    private static Task ShowKeyAsync(HttpContext context)
    {
        var browser = context.RequestServices.GetRequiredService<StateBrowser>();
        var model = new KeyModel(KeyAddress.Parse(context.Request.Query));
        var services = StateBrowser.GetStoredServices(context.RequestServices.GetRequiredService<IMeshState>().View);
        return OperatorPage.ShowAsync<KeyPage>(context, model.Address.Command, token => ReadKeyAsync(browser, model, services, token));
    }

    private static PageError CreateUnknownService(string service, ImmutableArray<string> services) => new(
        StatusCodes.Status404NotFound,
        "unknown-service",
        $"Unknown service \"{service}\". The services with stored state are: {string.Join(", ", services.DefaultIfEmpty("none"))}.");

    private static async Task<(object, PageError?)> ReadKeyListAsync(StateBrowser browser, KeyListModel model, CancellationToken cancellationToken)
    {
        var address = model.Address;
        try
        {
            browser.RequireStore();
            if (address.Service is not { } service)
            {
                return (model, new(StatusCodes.Status404NotFound, "not-found", "No member of the cluster offers a service with stored state."));
            }

            model = model with { Indexes = await browser.ListIndexesAsync(service, cancellationToken) };
            var query = new QueryDocument
            {
                KeyPrefix = address.Prefix,
                OrderBy = address.OrderBy,
                Descending = address.IsDescending,
                ContinuationToken = address.After,
            };
            model = model with { Keys = await browser.ListKeysAsync(service, query, address.Where, cancellationToken) };
            if (model.Keys.Keys.IsEmpty && !model.Services.Contains(service)) // keys can outlive their service
            {
                return (model with { Keys = null }, CreateUnknownService(service, model.Services));
            }

            if (model.Indexes.Value.Any(index => !index.IsComplete)) // the query may have completed the index
            {
                model = model with { Indexes = await browser.ListIndexesAsync(service, cancellationToken) };
            }

            return (model, null);
        }
        catch (MeshException exception)
        {
            return (model, PageErrors.From(exception));
        }
    }

    private static async Task<(object, PageError?)> ReadKeyAsync(
        StateBrowser browser, KeyModel model, ImmutableArray<string> services, CancellationToken cancellationToken)
    {
        var (service, key) = model.Address;
        if (service.Length == 0 || key.Length == 0)
        {
            return (model, new(StatusCodes.Status400BadRequest, "invalid-query", "The address must contain a service and a key."));
        }

        try
        {
            if (await browser.ReadKeyAsync(service, key, cancellationToken) is not { } details)
            {
                return (model, services.Contains(service)
                    ? new(StatusCodes.Status404NotFound, "not-found", $"Nothing is stored for {service}/{key}.")
                    : CreateUnknownService(service, services));
            }

            model = model with { Details = details };
            var names = details.Collections.Select(collection => collection.Name).ToArray();
            if ((model.Address.Collection ?? names.FirstOrDefault()) is not { } name)
            {
                return (model, null);
            }

            if (!names.Contains(name))
            {
                return (model, new(StatusCodes.Status404NotFound, "not-found", $"The key has no entries in a collection \"{name}\"."));
            }

            model = model with { Address = model.Address with { Collection = name } };
            return (model with { Entries = await browser.ListEntriesAsync(service, key, name, model.Address.Cursor, cancellationToken) }, null);
        }
        catch (MeshException exception)
        {
            return (model, PageErrors.From(exception));
        }
    }
}

/// <summary>What the page of keys shows. The parts that could not be read are null.</summary>
internal sealed record KeyListModel(KeyListAddress Address, ImmutableArray<string> Services)
{
    public ImmutableArray<IndexSummary>? Indexes { get; init; }

    public KeyList? Keys { get; init; }
}

/// <summary>What the page of one key shows. The parts that could not be read are null.</summary>
internal sealed record KeyModel(KeyAddress Address)
{
    public KeyDetails? Details { get; init; }

    public EntryList? Entries { get; init; }
}
