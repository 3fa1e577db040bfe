using Mesh.Gateway.Events;
using Mesh.Gateway.Http;
using Mesh.Identity;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;

namespace Mesh.Gateway.Documentation;

/// <summary>Writes <see cref="ApiRoutes"/> into the document of <c>/openapi/v1.json</c>; schemas are generated from the types.</summary>
internal sealed class ApiDocument : IOpenApiDocumentTransformer
{
    private const string ProblemType = "application/problem+json";
    private static readonly string[] AnyMethod = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

    public async Task TransformAsync(
        OpenApiDocument document, OpenApiDocumentTransformerContext context, CancellationToken cancellationToken)
    {
        document.Info = new OpenApiInfo
        {
            Title = "Mesh gateway",
            Version = "v1",
            Description =
                "Sends requests to the services and upstreams of a Mesh cluster through any node, and reports the state of that node.",
        };
        document.Paths = [];
        var services = context.ApplicationServices.GetRequiredService<TypedServiceSet>();
        var problem = new ContractSchemas(document, ContractJson.Options).Of(typeof(Problem)); // a program's own JSON does not count for it
        var schemas = new ContractSchemas(document, services.Json);
        ContractDocument.AddTo(document, services.Contracts, schemas, problem);
        foreach (var topic in KnownTopics.Of(services)) // after the methods, so that no topic changes the name of one of their types
        {
            var operation = await OperationAsync(RouteOf(topic), problem, context, cancellationToken);
            operation.OperationId = $"listenTo_{topic.Name}"; // no service's name has a capital letter
            ((OpenApiResponse)operation.Responses!["200"]).Content = ApiContent.Create(EventResponse.ContentType, schemas.Of(topic.Type));
            document.Paths[RouteOf(topic).Path] = new OpenApiPathItem { Operations = new() { [HttpMethod.Get] = operation } };
        }

        foreach (var route in ApiRoutes.All)
        {
            if (!document.Paths.TryGetValue(route.Path, out var item))
            {
                document.Paths[route.Path] = item = new OpenApiPathItem();
            }

            foreach (var method in route.Method == "*" ? AnyMethod : [route.Method])
            {
                ((OpenApiPathItem)item).AddOperation(
                    new HttpMethod(method), await OperationAsync(route, problem, context, cancellationToken));
            }
        }
    }

    private static ApiRoute RouteOf(Topic topic) => ApiRoutes.Topic with
    {
        Path = $"{EventsEndpoint.Path}/{topic.Name}/{{key}}",
        Summary =
            $"Streams the events of one key of the topic {topic.Name} as server-sent events. The schema describes the data of each event.",
        Scope = $"{AccessScope.Listen}:{topic.Name}",
        Parameters = ApiRoutes.Topic.Parameters.RemoveAll(parameter => parameter.Name == "topic"),
    };

    private static async Task<OpenApiOperation> OperationAsync(
        ApiRoute route, IOpenApiSchema problem, OpenApiDocumentTransformerContext context, CancellationToken cancellation)
    {
        var operation = new OpenApiOperation
        {
            Summary = route.Summary,
            Description = route.Scope is { } needed ? $"Requires the scope {needed}, unless anonymous access is enabled." : null,
            Parameters = [.. route.Parameters.Select(Parameter)],
            Responses = [],
        };
        if (route.Body is { } body)
        {
            operation.RequestBody = new OpenApiRequestBody
            {
                Description = body.Meaning,
                Content = ApiContent.Create(body.ContentType, await SchemaAsync(body, context, cancellation)),
            };
        }

        foreach (var response in route.Responses)
        {
            operation.Responses[$"{response.Status}"] = new OpenApiResponse
            {
                Description = response.Body.Meaning,
                Headers = response.Headers.ToDictionary(
                    header => header.Name,
                    IOpenApiHeader (header) => new OpenApiHeader { Description = header.Meaning, Schema = Text() }),
                Content = ApiContent.Create(response.Body.ContentType, await SchemaAsync(response.Body, context, cancellation)),
            };
        }

        (int, string)[] ofAccess = route.Scope is null ? [] : [(401, "The caller is not authenticated."), (403,
            "The caller does not have the required scope.")];
        foreach (var (status, meaning) in route.Problems.AddRange(ofAccess))
        {
            operation.Responses[$"{status}"] = new OpenApiResponse { Description = meaning, Content = ApiContent.Create(ProblemType, problem) };
        }

        return operation;
    }

    private static IOpenApiParameter Parameter(ApiParameter parameter) => new OpenApiParameter
    {
        Name = parameter.Name,
        Description = parameter.Meaning,
        Required = parameter.Place == "path",
        Schema = Text(),
        In = parameter.Place switch
        {
            "path" => ParameterLocation.Path,
            "query" => ParameterLocation.Query,
            _ => ParameterLocation.Header,
        },
    };

    private static OpenApiSchema Text() => new() { Type = JsonSchemaType.String };

    private static async Task<OpenApiSchema> SchemaAsync(
        ApiBody body, OpenApiDocumentTransformerContext context, CancellationToken cancellation) =>
        body.Type is { } type ? await context.GetOrCreateSchemaAsync(type, null, cancellation)
        : body.ContentType.EndsWith("json", StringComparison.Ordinal) ? new OpenApiSchema { Type = JsonSchemaType.Object }
        : new OpenApiSchema { Type = JsonSchemaType.String, Format = "binary" };
}
