using Mesh.Gateway.Http;
using Mesh.Gateway.Services;
using Mesh.TypedServices;
using Microsoft.OpenApi;

namespace Mesh.Gateway.Documentation;

/// <summary>Writes each method of the typed services of this node into the document, so that clients can be generated from it.</summary>
internal static class ContractDocument
{
    private const string Json = "application/json";
    private const string ProblemType = "application/problem+json";

    private const string PartOfStream =
        "One page of items. To get the next page, call the same path with $next set to the value of next. The last page has no next.";

    private static readonly (string Status, string Meaning)[] Problems =
    [
        ("400", "An argument, the key or a header is invalid."),
        ("404", "No member offers the service, or the service has no such method."),
        ("422", "The service refused the request. The member code gives the reason."),
        ("default", "The request failed. The member outcome says whether the method may have run."),
    ];

    /// <summary>Adds the methods of these contracts.</summary>
    /// <param name="document">The document.</param>
    /// <param name="contracts">The contracts.</param>
    /// <param name="schemas">Describes their types.</param>
    /// <param name="problem">The schema of <see cref="Problem"/>.</param>
    internal static void AddTo(
        OpenApiDocument document, IReadOnlyList<ServiceContract> contracts, ContractSchemas schemas, IOpenApiSchema problem)
    {
        var methods = contracts.SelectMany(contract => contract.Methods.Where(method => !method.IsInternal), (contract, method) =>
            (Contract: contract, Method: method, Result: method.ResultType is null ? null : schemas.OfResult(method))).ToArray();
        foreach (var (contract, method, result) in methods)
        {
            var path = new OpenApiPathItem();
            path.AddOperation(IsGet(method) ? HttpMethod.Get : HttpMethod.Post, Describe(contract, method, result, schemas, problem));
            document.Paths[$"/v1/services/{contract.Name}/{{key}}/{method.Name}"] = path;
        }
    }

    private static bool IsGet(ContractMethod method) => method.IsReadOnly && QueryArguments.Fit(method);

    private static OpenApiOperation Describe(
        ServiceContract contract, ContractMethod method, IOpenApiSchema? result, ContractSchemas schemas, IOpenApiSchema problem)
    {
        var operation = new OpenApiOperation
        {
            OperationId = $"{contract.Name}_{method.Name}",
            Summary = $"Calls the method {method.Info.Name} of {contract.Type.Name}.",
            Parameters = [new OpenApiParameter { Name = "key", In = ParameterLocation.Path, Required = true, Schema = Text() }],
            Responses = [],
        };
        if (IsGet(method))
        {
            foreach (var parameter in method.Parameters)
            {
                operation.Parameters.Add(new OpenApiParameter
                {
                    Name = parameter.Name,
                    In = ParameterLocation.Query,
                    Required = parameter.IsRequired,
                    Schema = schemas.OfArgument(method, parameter, isInQuery: true),
                });
            }

            if (method.IsStream)
            {
                operation.Parameters.Add(new OpenApiParameter { Name = StreamRequest.Next, In = ParameterLocation.Query, Schema = Text() });
            }
        }
        else if (!method.Parameters.IsEmpty)
        {
            var arguments = ContractSchemas.Object(method.Parameters
                .Select(parameter => (parameter.Name, schemas.OfArgument(method, parameter, isInQuery: false), parameter.IsRequired))
                .Concat(method.IsStream ? [(StreamRequest.Next, Text(), false)] : []));
            operation.RequestBody = new OpenApiRequestBody
            {
                Required = method.Parameters.Any(parameter => parameter.IsRequired),
                Content = ApiContent.Create(Json, arguments),
            };
        }

        if (result is not null)
        {
            operation.Responses["200"] = method.IsStream
                ? new OpenApiResponse { Description = PartOfStream, Content = ApiContent.Create(Json, PageOf(result)) }
                : new OpenApiResponse { Description = "The result.", Content = ApiContent.Create(Json, result) };
        }
        else
        {
            operation.Responses["204"] = new OpenApiResponse { Description = "The method completed." };
        }

        foreach (var (status, meaning) in Problems)
        {
            operation.Responses[status] = new OpenApiResponse { Description = meaning, Content = ApiContent.Create(ProblemType, problem) };
        }

        return operation;
    }

    private static OpenApiSchema PageOf(IOpenApiSchema item) => ContractSchemas.Object(
    [
        ("items", new OpenApiSchema { Type = JsonSchemaType.Array, Items = item }, true),
        ("next", Text(), false),
    ]);

    private static OpenApiSchema Text() => new() { Type = JsonSchemaType.String };
}
